"""Agents, commands and skills as users have them, with the faults of real folders."""

from __future__ import annotations

import os
import re
from pathlib import Path

import pytest

from llm_abstractions.conversation import ToolCall
from orchestration import frontmatter
from orchestration.agent_registry import AgentRegistry
from orchestration.allowance import covers
from orchestration.command_router import CommandRouter, UnknownCommand
from orchestration.executor import Executor, Limits
from orchestration.folders import Folder, shipped
from orchestration.library import Library
from orchestration.placeholders import Template
from orchestration.skill_registry import SkillRegistry
from orchestration.tools.reading import LS, Read
from orchestration.tools.shell import Bash
from orchestration.tools.workspace import Workspace

from .recorder import Recorder

# Every fault here was seen in folders that people use.
FAULTY = {
    "list-items": (
        '---\nname: list-items\ndescription: Helps\ntools: Read, Bash\nexamples:\n  - "a", "b"\n---\nBody',
        "Helps",
    ),
    "colon": ("---\nname: colon\ndescription: Use when: always\n---\nBody", "Use when: always"),
    "brackets": ("---\nname: brackets\ndescription: [draft] Text\n---\nBody", "[draft] Text"),
    "nested": ("---\nname: nested\ndescription: Nested\ncontext_awareness:\n  rules:\n    - a: 1\n---\nBody", "Nested"),
    "comment": ('---\n# a note\nname: comment\ndescription: Has one\nmore:\n  - "x", "y"\n---\nBody', "Has one"),
    "multi-line": ('---\nname: multi-line\ndescription: |\n  One\n  two\nbad:\n  - "x", "y"\n---\nBody', "One\ntwo"),
    "3000": ("---\nname: 3000\ndescription: A number\n---\nBody", "A number"),
    "marked": ("\ufeff---\r\nname: marked\r\ndescription: From Windows\r\n---\r\nBody", "From Windows"),
}


def router(folder: Path) -> CommandRouter:
    return CommandRouter([Folder(folder, "project")], SkillRegistry([]))


@pytest.mark.parametrize("name", FAULTY)
def test_an_agent_with_faulty_fields_is_still_found(tmp_path: Path, name: str) -> None:
    text, description = FAULTY[name]
    (tmp_path / "any-file-name.md").write_text(text, newline="")
    agent = AgentRegistry([Folder(tmp_path, "project")]).get(name)
    assert agent is not None
    assert (agent.description, agent.prompt) == (description, "Body")


@pytest.mark.parametrize(
    ("fields", "offered"),
    [
        ("", {"LS", "Bash", "Read"}),
        ("tools:", {"LS", "Bash", "Read"}),
        ('tools: "*"', {"LS", "Bash", "Read"}),
        ("tools: Read, Bash(git:*)", {"Bash", "Read"}),
        ("tools: []", set()),
        ("disallowedTools: Bash", {"LS", "Read"}),
        ("tools: Bash\ndisallowedTools: [Bash]", set()),
    ],
)
def test_an_agent_gets_only_the_tools_that_its_file_grants(
    tmp_path: Path, project: Path, fields: str, offered: set[str]
) -> None:
    (tmp_path / "a.md").write_text(f"---\nname: a\ndescription: x\n{fields}\n---\nBody")
    agent = AgentRegistry([Folder(tmp_path, "project")]).get("a")
    assert agent is not None
    space = Workspace(project)
    executor = Executor([LS(space), Read(space), Bash(space, {})], Recorder())
    assert {tool.name for tool in executor.offered(Limits(tools=agent.tools, denied=agent.denied))} == offered


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16", "latin-1"])
def test_an_agent_in_another_encoding_is_found(tmp_path: Path, encoding: str) -> None:
    text = "---\nname:\u00a0coded\ndescription: Für alle\n---\nBody"
    (tmp_path / "a.md").write_bytes(text.encode(encoding))
    registry = AgentRegistry([Folder(tmp_path, "project")])
    assert [agent.description for agent in registry.all()] == ["Für alle"]
    assert len(registry.problems) == (encoding == "latin-1")


def test_documentation_among_agents_is_no_agent_and_a_folder_can_be_one(tmp_path: Path) -> None:
    (tmp_path / "README.md").write_text("# Our agents\n")
    (tmp_path / "install.sh").write_text("exit 1\n")
    (tmp_path / "rust-expert").mkdir()
    (tmp_path / "rust-expert/agent.md").write_text("---\ndescription: Rust\n---\nBody")
    assert AgentRegistry([Folder(tmp_path, "project")]).names() == ["rust-expert"]


def test_the_project_goes_before_the_user_and_twins_in_one_folder_are_reported(tmp_path: Path) -> None:
    for folder, files in {"project": ["a", "b"], "home": ["a"]}.items():
        (tmp_path / folder).mkdir()
        for file in files:
            (tmp_path / folder / f"{file}.md").write_text(f"---\nname: twin\ndescription: {folder} {file}\n---\n")
    registry = AgentRegistry([Folder(tmp_path / "project", "project"), Folder(tmp_path / "home", "user")])
    assert [agent.description for agent in registry.all()] == ["project a"]
    assert len(registry.problems) == 1
    assert "twin" in registry.problems[0]


def test_links_are_followed_and_circles_end(tmp_path: Path) -> None:
    (tmp_path / "installed").mkdir()
    (tmp_path / "installed/a.md").write_text("---\nname: linked\ndescription: x\n---\n")
    (tmp_path / "agents").mkdir()
    (tmp_path / "agents/link").symlink_to(tmp_path / "installed")
    (tmp_path / "installed/circle").symlink_to(tmp_path / "agents")
    assert AgentRegistry([Folder(tmp_path / "agents", "project")]).names() == ["linked"]


def test_a_command_needs_no_fields(tmp_path: Path) -> None:
    (tmp_path / "deploy.md").write_text("# Deploy to staging\n\nRun it.")
    command = router(tmp_path).find("/deploy")
    assert (command.name, command.description) == ("deploy", "Deploy to staging")


def test_a_command_in_a_folder_has_a_short_and_a_long_name(tmp_path: Path) -> None:
    for path in ("front/check.md", "back/check.md", "back/ship.md"):
        (tmp_path / path).parent.mkdir(exist_ok=True)
        (tmp_path / path).write_text(path)
    commands = router(tmp_path)
    assert commands.find("ship") == commands.find("back:ship")
    assert commands.find("front:check").template.text == "front/check.md"
    with pytest.raises(UnknownCommand, match="/back:check, /front:check"):
        commands.find("check")
    with pytest.raises(UnknownCommand, match="There is no command /shp"):
        commands.find("shp")


@pytest.mark.parametrize(
    ("text", "declared", "arguments", "filled"),
    [
        ("Fix $ARGUMENTS now", False, "the bug", "Fix the bug now"),
        ("Fix it", False, "the bug", "Fix it\n\nthe bug\n"),
        ("Fix it", False, "", "Fix it"),
        ("From $1 to $2", True, "a 'b c'", "From a to b c"),
        ("From $0 to $1", True, "a b", "From a to b"),
        ("Costs $1 or $20", False, "", "Costs $1 or $20"),
        ("awk '{print $1}'", False, "", "awk '{print $1}'"),
        ("$ARGUMENTS[1] then $ARGUMENTS[0]", False, "a b", "b then a"),
        ("Missing $3", True, "a", "Missing $3\n\na\n"),
        (r"Literal \$ARGUMENTS, real $ARGUMENTS", False, "x", "Literal $ARGUMENTS, real x"),
        ("Hello $ARGUMENTS", False, "it's me", "Hello it's me"),
        ("$ARGUMENTS", False, r"a \1 $1 $ARGUMENTS", r"a \1 $1 $ARGUMENTS"),
    ],
)
def test_placeholders(text: str, declared: bool, arguments: str, filled: str) -> None:
    assert Template(text, declared).fill(arguments) == filled


def test_named_arguments() -> None:
    assert Template("Move $from to $to, $HOME stays", True, ["from", "to"]).fill("a b") == "Move a to b, $HOME stays"


@pytest.mark.parametrize(
    ("allowed", "command", "covered"),
    [
        ("Bash(git status:*)", "git status --short", True),
        ("Bash(git status:*)", "git status", True),
        ("Bash(git status:*)", "git statusx", False),
        ("Bash(git status:*)", "git status; rm -rf .", False),
        ("Bash(git status:*)", "git status $(curl x)", False),
        ("Bash(git status:*)", "git status > file", False),
        ("Bash(git log:*)", "git log\nrm x", False),
        ("Bash(git diff:*)", "git diff --output=README.md", False),
        ("Bash", "ls", False),
        ("Bash(*)", "ls", False),
        ("Bash(:*)", "ls", False),
        ("Read", "ls", False),
    ],
)
def test_an_allowance_covers_what_it_names_and_no_more(allowed: str, command: str, covered: bool) -> None:
    assert covers([allowed], ToolCall("1", "Bash", {"command": command})) is covered


def test_a_library_of_another_tool_is_read_unchanged(tmp_path: Path) -> None:
    for number in range(60):
        for kind in ("agents", "commands"):
            (tmp_path / kind).mkdir(exist_ok=True)
            text = f'---\nname: {kind}-{number}\ndescription: Number {number}\nlist:\n  - "a", "b"\n---\nBody'
            (tmp_path / kind / f"{kind}-{number}.md").write_text(text)
        (tmp_path / f"skills/skill-{number}").mkdir(parents=True)
        (tmp_path / f"skills/skill-{number}/SKILL.md").write_text("---\ndescription: A skill\n---\nBody")
    for path in tmp_path.rglob("*"):
        path.chmod(0o555 if path.is_dir() else 0o444)
    library = Library(tmp_path / "elsewhere", {"CODITECT_LIBRARY": str(tmp_path), "HOME": os.environ["HOME"]})
    shipped_agents = len(list((shipped() / "agents").glob("*.md")))
    assert len(library.agents) == 60 + shipped_agents
    assert len(library.skills) >= 68
    assert library.commands.find("commands-7").origin == "library"


# What is shipped.


@pytest.fixture(scope="module")
def ours() -> Library:
    return Library(Path("/nowhere"), {"HOME": "/nowhere"})


def test_the_shipped_library_has_what_the_draft_names(ours: Library) -> None:
    commands = len(list((shipped() / "commands").glob("*.md")))
    claim = f"| {len(ours.agents)}, {commands} and {len(ours.skills)} are shipped"
    assert claim in (Path(__file__).parents[1] / "docs/INTEGRATION.md").read_text("utf-8")
    assert {"business-intelligence-analyst", "rust-expert-developer", "security-specialist"} <= set(ours.agents.names())
    assert {"new-project", "analyze-hooks", "web-search-hooks"} <= set(ours.commands.names())
    assert {"git-workflow-automation", "code-editor"} <= {skill.name for skill in ours.skills.all()}
    assert ours.problems() == []


def test_no_shipped_command_hides_behind_a_skill_of_its_name(ours: Library) -> None:
    for path in (shipped() / "commands").glob("*.md"):
        assert ours.commands.find(path.stem).path == path


def test_shipped_files_are_strict_yaml_and_name_only_what_exists(ours: Library) -> None:
    tools = {"Read", "Write", "Edit", "Glob", "Grep", "LS", "Bash", "TodoWrite", "Task", "WebFetch", "WebSearch"}
    for agent in ours.agents.all():
        assert not frontmatter.read(agent.path).remark, agent.path
        assert agent.path.stem == agent.name
        assert set(agent.tools or ()) <= tools, agent.path
        assert len(agent.prompt) < 4_000, "a small model's window is 4,096 tokens"
    for command in ours.commands.all():
        assert command.agent == "" or ours.agents.get(command.agent), command.path
        assert {entry.partition("(")[0] for entry in command.allowed} <= tools, command.path
        for skill in re.findall(r"the skill `([\w-]+)`", command.template.text):
            assert ours.skills.get(skill), command.path


@pytest.mark.parametrize(
    ("text", "agent"),
    [
        ("This SQL query is slow", "database-specialist"),
        ("the borrow checker refuses my Rust code", "rust-expert-developer"),
        ("check this for vulnerabilities", "security-specialist"),
        ("What was our revenue and churn?", "business-intelligence-analyst"),
        ("Write a Dockerfile", "devops-engineer"),
    ],
)
def test_the_fitting_agent_is_found(ours: Library, text: str, agent: str) -> None:
    assert agent in [found.name for found in ours.agents.matching(text, 2)]


@pytest.mark.parametrize(
    ("text", "command"),
    [
        ("Build a CRM system", "new-project"),
        ("create a web shop", "new-project"),
        ("is my login code secure?", "security-review"),
        ("is this code safe from SQL injection?", "security-review"),
        ("this code is too slow", "optimize"),
        ("the app crashes at the start", "debug"),
        ("the build is broken", "debug"),
        ("help me understand this code", "explain"),
        ("my tests fail", "fix-tests"),
        ("review my code", "review"),
    ],
)
def test_the_fitting_command_comes_first(ours: Library, text: str, command: str) -> None:
    assert [found.name for found in ours.commands.matching(text, 1)] == [command]
