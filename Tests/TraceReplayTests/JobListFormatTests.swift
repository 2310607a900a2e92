import Testing
import TraceReplay

@Suite("Job lists of other programs")
struct JobListFormatTests {
    private static let jobs = [
        Job(name: "7", team: "1", user: "3", submitSeconds: 0, durationSeconds: 93_784, gpus: 16),
        Job(name: "8", team: "2", user: "4", submitSeconds: 60, durationSeconds: 90, gpus: 1),
    ]

    private static let header = "JobID|User|Account|Submit|Start|Elapsed|AllocTRES\n"
    private static let first = """
        7|3|1|2026-03-01T08:00:00|2026-03-01T09:00:00|1-02:03:04|cpu=8,gres/gpu:a100=16,gres/gpu=16,gres/gpumem=9G
        7.batch||1|2026-03-01T09:00:00|2026-03-01T09:00:00|1-02:03:04|cpu=8,gres/gpu=8

        """
    private static let second = """
        8|4|2|2026-03-01T08:01:00|2026-03-01T08:01:00|00:01:30|gres/gpu:t4=1,gres/gpuutil=40,mem=4G
        9_[1-4]|4|2|2026-03-01T08:02:00|None|00:00:00|

        """
    private static let parsable = Self.header + Self.first + Self.second

    private static let fixedWidth = """
        JobID             User    Account              Submit    Elapsed        ReqTRES      State\u{20}
        ------------ --------- ---------- ------------------- ---------- -------------- ----------\u{20}
        7                    3          1 2026-03-01T08:00:00 1-02:03:04    gres/gpu=16 CANCELLED+\u{20}
        7.extern                        1 2026-03-01T09:00:00 1-02:03:04                 COMPLETED\u{20}
        8                    4          2 2026-03-01T08:01:00   00:01:30     gres/gpu=1  COMPLETED
        9                    4          2 2026-03-01T08:02:00   00:00:00     gres/gpu=8    PENDING

        """

    private static let forms: [String: String] = [
        "sacct --parsable2": Self.parsable,
        "sacct --parsable": Self.parsable.replacing("\n", with: "|\r\n"),
        "sacct in upper case, with tabs": Self.parsable.uppercased().replacing("|", with: "\t"),
        "sacct with fixed widths": Self.fixedWidth,
        "sacct with fixed widths, from a web page": Self.fixedWidth.replacing("  ", with: " \u{a0}"),
        "sacct, pasted with its prompts":
            "ann@login:~$ sacct -o JobID,User,Account,Submit,Elapsed,ReqTRES,State\n\(Self.fixedWidth)ann@login:~$ ",
        "joined exports with titles and other columns":
            "==> a <==\n\(Self.header)\(Self.first)\n==> b, \"new <==\n\(Self.fixedWidth)",
        "joined exports, of which the first saw a job running":
            Self.header + Self.first.replacing("1-02:03:04", with: "00:10:00") + Self.parsable,
        "Standard Workload Format": """
        ; Version: 2.2
        ; UnixStartTime: 1000000000
            7   0  5 93784 16 -1 -1 16 -1 -1 1 3 1 -1 -1 -1 -1 -1
            7   0  5   100 16 -1 -1 16 -1 -1 2 3 1 -1 -1 -1 -1 -1
            9  30 -1    -1 -1 -1 -1  8 -1 -1 5 4 2 -1 -1 -1 -1 -1
        ; UnixStartTime: 1000000050
        8\t10\t0\t90.0\t-1\t-1\t-1\t1\t-1\t-1\t1\t4\t2\t-1\t-1\t-1\t-1\t-1
        """,
        "Standard Workload Format with further columns": """
        7 0 5 93784 16 -1 -1 16 -1 -1 1 3 1 -1 -1 -1 -1 -1 8 a100
        8 60 0 90 1 -1 -1 1 -1 -1 1 4 2 -1 -1 -1 -1 -1 0.5
        """,
        "Helios": """
        job_id,user,vc,gpu_num,cpu_num,node_num,state,submit_time,start_time,end_time,duration,queue
        7,3,1,16,64,2,COMPLETED,2020-06-09 18:41:01,2020-06-09 18:41:01,2020-06-10 20:44:05,93784,0
        8,4,2,1,4,1,FAILED,2020-06-09 18:42:01,2020-06-09 18:42:01,2020-06-09 18:43:31,90,0
        """,
        "intervals between submissions":
            "job,user,vc,gpu_num,interval,run_time,wall_time\n7,3,1,16,0,93784,0\n8,4,2,1,60,90,0\n",
        "a spreadsheet with a title, and dates whose order a later row shows": """
        GPU jobs, March;;;;;;

        Job ID;User;Team;Submit time;Start;End;GPUs
        7;3;1;12/03/2026 23:59;12/03/2026 23:59:00;14/03/2026 02:02:04;16
        8;4;2;13/03/2026 00:00;13/03/2026 00:00:00;13/03/2026 00:01:30;1
        9;4;2;13/03/2026 00:00;13/03/2026 00:00:00;Unknown;1
        """,
        "hours beyond a day, and spaces":
            "job user team submit duration gpus\n7 3 1 0:00:00 26:03:04 16\n8 4 2 60 90 1",
        "18 numbers a row, as in the Standard Workload Format, but below a header":
            ["job,user,team,submit,duration,gpus", "7,3,1,0,93784,16", "8,4,2,60,90,1"]
            .map { $0 + String(repeating: $0.hasPrefix("job") ? ",x" : ",0", count: 12) + "\n" }.joined(),
        "a name beside an ID":
            "job_id,job,user,team,submit_s,duration_s,gpus\n1,7,3,1,0,93784,16\n2,8,4,2,60,90,1",
        "pandas": ",job,user,team,submit,duration,num_gpus\n0,7,3,1,0,1 days 02:03:04,16\n1,8,4,2,60,0 days 00:01:30,1",
    ]

    @Test("every form gives the same jobs", arguments: Self.forms.keys.sorted())
    func form(name: String) throws {
        #expect(try JobList(file: "f", text: Self.forms[name] ?? "").jobs == Self.jobs)
    }

    @Test("whole seconds in submit_s are not taken for day numbers")
    func seconds() throws {
        let list = try JobList(file: "f", text: "submit_s,duration_s,gpus\n46000,1.5,1\n46060,2.5,1")
        #expect(list.jobs.map(\.submitSeconds) == [46_000, 46_060])
    }

    @Test(
        "a list that cannot be read with certainty is refused with the cause",
        arguments: [
            (Self.fixedWidth.replacing("   gres/gpu=16", with: "billing=8,cpu+"), "line 3, reqtres: found 'billing"),
            (Self.fixedWidth.replacing("7.extern    ", with: "12345678_10+"), "--parsable2"),
            ("Submit|Elapsed|AllocTRES\n0|00:01:00|gres/gpu=1", "JobID"),
            ("JobID|Elapsed|AllocTRES\n1|00:01:00|gres/gpu=1", "submit_s: found columns"),
            (Self.header + Self.first.replacing("gpu=16", with: "gpu=x"), "gres/gpu=N"),
            (Self.first, "expected a header"),
            (Self.header + Self.first.replacing("7|3|", with: "7.0|3|"), "only steps"),
            (Self.parsable.replacing("|", with: "::"), "the delimiter '::'"),
            (Self.parsable.replacing("|", with: "^|"), "the delimiter '^|'"),
            ("submit,duration,gpus\n0,5,1\n#DIV/0!,5,1\n9,5,1", "line 3, submit: found '#DIV/0!'"),
            ("submit,duration,gpus\n0,5,1\n9,#N/A,#REF!", "line 3, duration: found '#N/A'"),
            ("submit,duration,gpus\n03/04/2026 10:00,5,1", "day and month"),
            ("submit,duration,gpus\n2026-03-04 9999999999999999:00,5,1", "line 2, submit: found '2026"),
            ("submit,duration,gpus\n0,10:30,1", "HH:MM:SS"),
            ("submit,duration,gpus\n0,00:61:00,1", "HH:MM:SS"),
            ("submit,start,end,gpus\n0,9,5,1", "line 2, end: found '5', expected a time after"),
            ("submit,duration,gpus\n0,5,1\nsacct: error\n0,5,1", "line 3: found 1 fields"),
            ("; Version: 2\n1 0 5 9 1 -1 -1 1 -1 -1 1 3 1 -1 -1 -1 -1 -1\n2 0 5 9", "line 3: found 4 fields"),
            ("; Version: 2\n1 0 5 9 1 -1 -1 1 -1 -1 1 3 1 -1 -1 -1 -1", "line 2: found 17 fields"),
            ("; Version: 2\n1 0 5 x 1 -1 -1 1 -1 -1 1 3 1 -1 -1 -1 -1 -1", "'x' in field 4"),
            ("; Version: 2\n", "only comments"), ("submit,duration,gpus\n", "only a header"),
            (
                "\(String(repeating: "x,", count: 19))x\n\(String(repeating: "1,", count: 19))1",
                "expected a header"
            ),
            ("submit,duration,gpus,job\n0,5,1,\"a\n1,5,1,b", "line 2: found a quote"),
            ("submit,duration,gpus\n46082.375,3600,1\n46083.5,60,1", "day number"),
            ("submit,duration,gpus\n2026-03-01,3600,1\n46083,60,1", "line 3, submit: found '46083'"),
            ("submit;start;end;gpus\n2026-03-01;46082,5;46082,75;1", "day number"),
            ("submit,duration,gpus\n2026-03-01,0.041667,1\n2026-03-02,1.5,1", "number of days"),
        ])
    func errors(text: String, message: String) {
        let error = #expect(throws: TraceError.self) { try JobList(file: "f", text: text) }
        #expect(error?.description.contains(message) == true, "\(error?.description ?? "")")
    }
}
