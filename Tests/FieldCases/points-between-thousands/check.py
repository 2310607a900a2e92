import pathlib
import subprocess


def check(run):
    def berth(*words):
        executable = run('-f', '-')._command[0]
        return subprocess.run([executable, *words], cwd=pathlib.Path(__file__).parent, capture_output=True, text=True)

    saved, plain = (berth('simulate', 'jobs', '--nodes', '1', '--jobs', name) for name in ('saved.csv', 'plain.csv'))
    plain.check_returncode()
    assert saved.stdout == plain.stdout or 'duration_s' in saved.stderr, 'thousands are read as a few, in silence'
