"""CODITECT as a vendor ships it, and the integration document's start-up code."""

from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path

# `main` and `shutdown` are the document's, word for word. It leaves out the other imports and the last line.
DRAFTED = '''
import asyncio
import os
import signal
import sys
from orchestration.orchestrator import ProjectOrchestrator

from llm_abstractions.license_client import LicenseClient
async def main():
    # Initialize license client
    license_client = LicenseClient(
        license_api_url="https://license.coditect.ai",
        license_key=os.getenv("CODITECT_LICENSE_KEY"),
        jwt_token=os.getenv("CODITECT_JWT_TOKEN"),
    )
    # Acquire license
    if not await license_client.acquire_license():
        print("Failed to acquire license. Please check your license key.")
        sys.exit(1)
    # Register signal handlers for graceful shutdown
    signal.signal(signal.SIGINT, lambda s, f: shutdown(license_client))
    signal.signal(signal.SIGTERM, lambda s, f: shutdown(license_client))
    # Start CODITECT application
    orchestrator = ProjectOrchestrator()
    orchestrator.run()

async def shutdown(license_client: LicenseClient):
    """Handle graceful shutdown."""
    print("Shutting down CODITECT...")
    # Release license
    await license_client.release_license()
    # Cleanup and exit
    sys.exit(0)

asyncio.run(main())
'''


def package_root(source: Path, root: str) -> subprocess.CompletedProcess[str]:
    """Run the vendor's command in a new copy of this application."""
    shutil.copytree(Path(__file__).parents[1], source, ignore=shutil.ignore_patterns(".*", "venv", "__pycache__"))
    (source / "root.json").write_text(root)
    command = [sys.executable, "scripts/package-root", "root.json"]
    return subprocess.run(command, cwd=source, capture_output=True, text=True, check=False)


def install(folder: Path, root: str) -> dict[str, str]:
    """Build and unpack a wheel with this root; the variables with which a program runs it."""
    done = package_root(folder / "source", root)
    assert done.returncode == 0, done.stderr
    subprocess.run([sys.executable, "-m", "hatchling", "build", "-t", "wheel"], cwd=folder / "source", check=True)
    (wheel,) = folder.glob("source/dist/*.whl")
    shutil.unpack_archive(wheel, folder / "installed", "zip")
    return {"PYTHONPATH": str(folder / "installed")}
