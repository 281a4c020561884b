"""The installer refuses changed bundles before it unpacks them. These tests need no packages: `make tooling`."""

from __future__ import annotations

from pathlib import Path

import pytest
from manual import ROOT
from shell import sh

UNPACK = f"sh '{ROOT}/packaging/bundle/install.sh' 'a bundle.tar' allowed_signers unpacked"
SIGN_AGAIN = "rm *.sig; ssh-keygen -q -Y sign"


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    script = """
        for key in vendor other; do ssh-keygen -q -t ed25519 -N '' -f $key; done
        echo "usher $(cat vendor.pub)" > allowed_signers
        mkdir top; echo original > top/file; tar -cf 'a bundle.tar' top
        ssh-keygen -q -Y sign -n usher-bundle -f vendor *.tar
    """
    sh(script, tmp_path)
    return tmp_path


def test_a_signed_bundle_is_unpacked_into_a_new_directory_only(folder: Path) -> None:
    sh(UNPACK, folder)
    assert (folder / "unpacked/file").read_text() == "original\n"
    with pytest.raises(RuntimeError, match="name a new directory"):
        sh(UNPACK, folder)


@pytest.mark.parametrize(
    "change",
    [
        pytest.param("sed -i s/original/0riginal/ *.tar", id="byte"),
        pytest.param("truncate -s -512 *.tar", id="shortened"),
        pytest.param("touch top/more; tar -rf *.tar top/more", id="added file"),
        pytest.param("rm *.sig", id="no signature"),
        pytest.param("truncate -s 0 *.sig", id="empty signature"),
        pytest.param("truncate -s 0 allowed_signers", id="no signer"),
        pytest.param(f"{SIGN_AGAIN} -n usher-bundle -f other *.tar", id="other signer"),
        pytest.param(f"{SIGN_AGAIN} -n file -f vendor *.tar", id="other purpose"),
    ],
)
def test_a_changed_bundle_is_refused_and_leaves_nothing(folder: Path, change: str) -> None:
    sh(change, folder)
    with pytest.raises(RuntimeError, match=r"not signed by|\.sig cannot be read"):
        sh(UNPACK, folder)
    assert not list(folder.glob("unpacked*"))
