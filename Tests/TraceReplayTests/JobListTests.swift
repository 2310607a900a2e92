import Testing
import TraceReplay

@Suite("Job lists")
struct JobListTests {
    private static let jobs = [
        Job(name: "a", user: "ann", submitSeconds: 0, durationSeconds: 90, gpus: 8),
        Job(name: "b", team: "vision", submitSeconds: 5, durationSeconds: 1200, gpus: 16),
    ]

    @Test(
        "a list is read as people and spreadsheets save it",
        arguments: [
            "job,team,user,submit_s,duration_s,gpus,status\na,,ann,0,90,8,failed\nb,vision,,5,1200,16,\n",
            "\u{feff}sep=;\r\nJob;Team;User;Submit_S;Duration_S;GPUs\r\na;;ann;0;90,2;8,0\r\n;;;;;\r\nb;vision;;5;1200;16",
            "gpus\tjob\tuser\tteam\tduration_s\tsubmit_s\n16\tb\t\tvision\t1.2e3\t5\n8\ta\tann\t\t90\t0\t\n",
            "```csv\n# March\njob, team, user, submit_s, duration_s, gpus\n\na, , \"ann\", 0, 90, 8\n"
                + "b, vision, , 5, 1200, 16\n```\n",
            "| job | team | user | submit_s | duration_s | gpus |\n|---|---|---|--:|--:|--:|\n"
                + "| a | | ann | 0 | 90 | 8 |\n| b | vision | | 5 | 1200 | 16 |\n",
            "job,team,user,submit_s,duration_s,gpus,note\na,,ann,0,90,8,\"two, \"\"long\"\"\nlines\"\n"
                + "\u{feff}job,team,user,submit_s,duration_s,gpus,note\na,,ann,0,90,8,\nb,vision,,5,1200,16,\n",
        ])
    func forms(text: String) throws { #expect(try JobList(file: "jobs.csv", text: text).jobs == Self.jobs) }

    @Test("equal jobs without names are all kept, and belong to the default namespace")
    func unnamed() throws {
        let jobs = try JobList(file: "f", text: "submit_s,duration_s,gpus\n0,1,1\n0,1,1\n").jobs
        #expect(jobs.map(\.name) == ["0", "1"] && jobs.allSatisfy { $0.owner == "default" })
    }

    @Test(
        "an error names the line and the column",
        arguments: [
            ("submit_s,gpus\n0,1", "f, line 1, duration_s: found columns submit_s, gpus"),
            ("submit_s,duration_s,gpus\n\n0,-1,1", "f, line 3, duration_s: found '-1'"),
            ("submit_s,duration_s,gpus\n0,nan,1", "f, line 2, duration_s: found 'nan'"),
            ("submit_s,duration_s,gpus\n0,\"1,200\",1", "f, line 2, duration_s: found '1,200'"),
            ("submit_s,duration_s,gpus\n0,1,0.5", "f, line 2, gpus: found '0.5'"),
            ("submit_s,duration_s,gpus\n0,1", "f, line 2: found 2 fields"),
            ("submit_s,duration_s,gpus\n", "f, line 1: found only a header"),
        ])
    func errors(text: String, message: String) {
        let error = #expect(throws: TraceError.self) { try JobList(file: "f", text: text) }
        #expect(error?.description.hasPrefix(message) == true)
    }
}
