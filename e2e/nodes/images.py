"""The images of a run, as archives. Their names begin with `localhost/`, so no kubelet asks a registry for them."""

import pathlib
import shutil

from package import write_image
from package_files import lay_out_programs
from paths import TOOLS

TAG = "e2e"
BUSYBOX, BERTH, TORCH = (f"localhost/{name}:{TAG}" for name in ("busybox", "berth", "torch"))
# Without a command, a container of busybox sleeps. So the image also serves for the pods' sandboxes.
SETTINGS = {
    BUSYBOX: {"Env": ["PATH=/bin"], "Cmd": ["sleep", "inf"]},
    # With Python 3.11, torchrun 1.13 cannot read its own default for these two options. A rank that does not exist
    # has the same effect: no output is redirected.
    TORCH: {"Env": ["PATH=/usr/bin:/bin", "PET_REDIRECTS=9:1", "PET_TEE=9:1"]},
}


def short_name(image: str) -> str:
    return image.removeprefix("localhost/").removesuffix(f":{TAG}")


def archive(folder: pathlib.Path, image: str) -> pathlib.Path:
    return folder / f"{short_name(image)}.tar"


def write(folder: pathlib.Path, image: str, root: pathlib.Path | None = None) -> None:
    root = root or TOOLS / "roots" / f"{short_name(image)}.tar"
    write_image(archive(folder, image), TAG, "amd64", root, SETTINGS.get(image), compression=0)


def write_berth(folder: pathlib.Path, executable: pathlib.Path) -> None:
    """The image of `make package`, but with `executable` and the Swift libraries that it needs."""
    files = folder / "berth-root"
    lay_out_programs(executable, files)
    root = pathlib.Path(shutil.make_archive(str(files), "tar", files))
    write(folder, BERTH, root)
    root.unlink()
    shutil.rmtree(files)
