"""The application: `uvicorn api.main:app --host 127.0.0.1 --port 8000`."""

from __future__ import annotations

import hashlib
import os
import shlex
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Annotated, Any

from fastapi import Depends, FastAPI, HTTPException, Request, Response

from llm_abstractions.errors import ProviderError
from orchestration import product, settings
from orchestration.command_router import Command, UnknownCommand
from orchestration.credits import NoCredits
from orchestration.library import Library
from orchestration.orchestrator import ProjectOrchestrator
from orchestration.places import project_name, state_home
from orchestration.seat_keeper import NoSeat
from orchestration.state_manager import StateManager
from orchestration.tiers import NotInPlan

from .auth import Caller, caller
from .models import Arguments, ExecuteRequest, ExecuteResponse, LicenseStatus, Named, Problem
from .recorder import Recorder
from .session_lock import WAIT_SECONDS, locked
from .shared_seat import SharedSeat, end_with_server


@asynccontextmanager
async def lifespan(app: FastAPI) -> AsyncIterator[None]:
    """Hold the server's seat for as long as the worker lives."""
    settings.load(os.environ)
    end_with_server()
    app.state.project = Path(os.environ.get("CODITECT_PROJECT") or Path.cwd())
    app.state.library = Library(app.state.project, os.environ)
    app.state.seat = SharedSeat(os.environ)
    app.state.seat.begin()
    # Otherwise the first request would wait for it, and later ones of its session could overtake it.
    app.state.library.load()
    yield
    app.state.seat.end()


app = FastAPI(
    title="CODITECT",
    version=product.version(),
    description="Runs CODITECT's commands. Without a license seat everything can be read, and nothing is run.",
    lifespan=lifespan,
)
_Caller = Annotated[Caller, Depends(caller)]
_ERRORS: dict[int | str, dict[str, Any]] = {
    403: {"model": Problem, "description": "The license's plan does not include the REST mode."},
    404: {"model": Problem, "description": "There is no such command or session."},
    409: {
        "model": Problem,
        "description": f"Another request of this session is still running after {WAIT_SECONDS} seconds.",
        "headers": {"Retry-After": {"description": "Seconds to wait.", "schema": {"type": "integer"}}},
    },
    402: {"model": Problem, "description": "The license has too few token credits."},
    502: {"model": Problem, "description": "The model provider did not answer."},
    503: {"model": Problem, "description": "The server holds no license seat."},
}


@app.post("/api/v1/commands/execute", responses=_ERRORS)
def execute(asked: ExecuteRequest, by: _Caller, request: Request) -> ExecuteResponse:
    """Run a command and return its structured result."""
    library: Library = request.app.state.library
    try:
        command = library.commands.find(asked.command)
        line = f"/{asked.command.removeprefix('/')} {arguments(command, asked.args)}"
    except UnknownCommand as error:
        raise HTTPException(404, str(error)) from None
    state = sessions(request.app.state.project, by)
    with locked(state, asked.session):
        return _answer(asked, line, by, request, state)


def _answer(asked: ExecuteRequest, line: str, by: Caller, request: Request, state: StateManager) -> ExecuteResponse:
    recorder = Recorder(may_change=by.may_change)
    orchestrator = ProjectOrchestrator(
        request.app.state.project,
        surface=recorder,
        seat=request.app.state.seat,
        library=request.app.state.library,
        state=state,
        model=asked.model,
        reads_only=not by.may_change,
    )
    if asked.session:
        orchestrator.resume(asked.session)
    if warning := orchestrator.seat.warning():
        recorder.notice(warning)
    before = len(orchestrator.journal.session.changes)
    try:
        output = orchestrator.command(line)
    except NotInPlan as error:
        raise HTTPException(403, str(error)) from None
    except NoCredits as error:
        raise HTTPException(402, str(error)) from None
    except NoSeat as error:
        raise HTTPException(503, str(error)) from None
    except ProviderError as error:
        raise HTTPException(502, str(error)) from None
    finally:
        orchestrator.close()
    session = orchestrator.journal.session
    return ExecuteResponse(
        session=session.id,
        output=output,
        steps=recorder.steps,
        notices=recorder.notices,
        changed_files=[change.path for change in session.changes[before:]],
        input_tokens=recorder.usage.total_input,
        output_tokens=recorder.usage.output,
        dollars=recorder.dollars,
    )


def sessions(project: Path, by: Caller) -> StateManager:
    """The caller's own sessions: one caller must not continue the conversation of another, or of a terminal."""
    name = hashlib.sha256(by.name.encode()).hexdigest()[:32]
    return StateManager(state_home(os.environ) / "callers" / name / project_name(project))


def arguments(command: Command, given: Arguments | str) -> str:
    """Named arguments as the text that a user would type."""
    if isinstance(given, str):
        return given
    names = list(command.template.names)
    if len(given) == 1 and not set(given) <= set(names):
        return str(next(iter(given.values())))
    unknown = sorted(set(given) - set(names))
    if unknown:
        known = f"It has {', '.join(names)}." if names else "Give one argument, or a text."
        raise HTTPException(422, f"/{command.name} has no argument {unknown[0]!r}. {known}")
    missing = next((name for name in names[: _last(names, given)] if name not in given), None)
    if missing:
        raise HTTPException(422, f"/{command.name} needs the argument {missing!r} too.")
    return " ".join(shlex.quote(str(given[name])) for name in names if name in given)


def _last(names: list[str], given: Arguments) -> int:
    return max((names.index(name) for name in given), default=0)


@app.get("/api/v1/commands")
def commands(by: _Caller, request: Request) -> list[Named]:  # noqa: ARG001
    """All commands."""
    found = request.app.state.library.commands.all()
    return [Named(name=one.name, description=one.description, arguments=one.hint) for one in found]


@app.get("/api/v1/agents")
def agents(by: _Caller, request: Request) -> list[Named]:  # noqa: ARG001
    """All agents."""
    return [Named(name=one.name, description=one.description) for one in request.app.state.library.agents.all()]


@app.get("/api/v1/skills")
def skills(by: _Caller, request: Request) -> list[Named]:  # noqa: ARG001
    """All skills."""
    return [Named(name=one.name, description=one.description) for one in request.app.state.library.skills.all()]


@app.get("/api/v1/license")
def license_status(by: _Caller, request: Request) -> LicenseStatus:  # noqa: ARG001
    """Whether commands can run, and what to do if not."""
    licensed, detail = request.app.state.seat.standing()
    return LicenseStatus(licensed=licensed, detail=detail)


@app.post(
    "/api/v1/license",
    status_code=202,
    responses={403: {"model": Problem, "description": "The token was made without `--may-change`."}},
)
def request_seat(by: _Caller, request: Request) -> None:
    """Request a seat now, after a refusal or after a person has ended the session. `/ready` shows the result."""
    if not by.may_change:
        raise HTTPException(403, "This needs a token that was made with `coditect token NAME --may-change`.")
    request.app.state.seat.allow_request()


@app.get("/health")
async def health() -> dict[str, str]:
    """200 while the process runs, with or without a seat. Otherwise the platform would restart it repeatedly.

    Without a thread, as `/ready`: long commands may use all of them.
    """
    return {"status": "ok"}


@app.get("/ready")
async def ready(request: Request, response: Response) -> LicenseStatus:
    """200 with a license seat whose plan includes the REST mode, otherwise 503."""
    licensed, detail = request.app.state.seat.standing()
    response.status_code = 200 if licensed else 503
    return LicenseStatus(licensed=licensed, detail=detail)
