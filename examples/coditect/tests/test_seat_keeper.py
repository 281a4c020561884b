"""What the license seat says to the user, against a license server in this process."""

from __future__ import annotations

import os
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from unittest.mock import Mock, patch

import pytest
import usher_client
from usher_client.testing import FakeUsher

from orchestration import last_refusal, product, seat_keeper, seat_words
from orchestration.doctor import LicenseCheck, license_report, report
from orchestration.library import Library
from orchestration.orchestrator import ProjectOrchestrator
from orchestration.seat_keeper import NoSeat, SeatKeeper
from orchestration.tiers import excludes

from .recorder import Recorder


@pytest.fixture
def usher(monkeypatch: pytest.MonkeyPatch) -> Iterator[FakeUsher]:
    with FakeUsher(seats=1) as server:
        for name, value in server.environment.items():
            monkeypatch.setenv(name, value)
        yield server


def asked() -> SeatKeeper:
    seat = SeatKeeper(os.environ)
    seat.begin()
    assert seat.wait(30)
    return seat


def test_a_slow_link_gets_a_seat(usher: FakeUsher) -> None:
    usher.latency_seconds = 2.3
    seat = asked()
    assert seat.badge() == "licensed"
    usher.latency_seconds = 0
    seat.release()


def test_an_end_in_the_past_is_not_shown_as_a_coming_one() -> None:
    ended = datetime(2026, 12, 28, 12, tzinfo=UTC)
    terms = usher_client.LicenseInfo("lic_1", "cus_1", "coditect", "pro", "Pro", ended)
    assert "ended on 28 December 2026 and" in seat_words.held(terms, ended + timedelta(days=3), None)


def test_the_servers_fields_and_times_are_put_into_words() -> None:
    error = usher_client.UsherError("license_key: is short. It starts at 2020-01-02 12:00 UTC.")
    assert seat_words.calm(error).startswith("The key is short. It starts on 2 January 2020.")


def test_a_hanging_license_server_does_not_delay_loading(usher: FakeUsher, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(seat_keeper, "ACQUIRE_SECONDS", 1.0)
    usher.latency_seconds = 5
    seat = SeatKeeper(os.environ)
    seat.begin()
    seat.begin()
    assert seat.sentence() == "Asking for a license seat…"
    assert not seat.wait(0.1)
    seat.wait(30)
    assert "did not answer in time" in seat.sentence()


def test_a_question_waits_once_for_a_hanging_license_server_and_says_so(
    usher: FakeUsher, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(seat_keeper, "QUICK_SECONDS", 1.0)
    monkeypatch.setattr(seat_keeper, "ACQUIRE_SECONDS", 1.5)
    usher.latency_seconds = 30
    said: list[str] = []
    prepare = Mock(wraps=usher_client.seat)
    monkeypatch.setattr(usher_client, "seat", prepare)
    seat = SeatKeeper(os.environ)
    with patch.object(usher_client.Seat, "acquire", autospec=True, side_effect=usher_client.Seat.acquire) as acquire:
        seat.begin()
        with pytest.raises(NoSeat, match="did not answer in time"):
            seat.require(said.append)
    assert (acquire.call_count, [call.kwargs["acquire_timeout"] for call in prepare.call_args_list]) == (2, [1.0, 1.5])
    assert said == ["Waiting for the license server…"]


def test_a_key_in_a_file_is_a_key(usher: FakeUsher, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    (tmp_path / "key").write_text(usher.license_key)
    monkeypatch.delenv("USHER_LICENSE_KEY")
    monkeypatch.setenv("USHER_LICENSE_KEY_FILE", str(tmp_path / "key"))
    usher.refuse("LICENSE_SUSPENDED", "acquire")
    assert "Ask the vendor how to use it again" in asked().sentence()


def test_what_was_never_entered_is_asked_for_in_the_users_words(
    usher: FakeUsher, monkeypatch: pytest.MonkeyPatch, project: Path
) -> None:
    monkeypatch.delenv("USHER_ROOT")
    seat = asked()
    assert seat.sentence().startswith("The vendor's root file is not set up")
    monkeypatch.delenv("USHER_LICENSE_KEY")
    assert seat.sentence().startswith("No license key is set up. Run `coditect activate`")
    # The SDK's check speaks to developers.
    assert "seat()" not in "\n".join(report(os.environ, Library(project, os.environ), LicenseCheck(os.environ, seat)))


def test_the_doctor_checks_the_products_own_server(
    usher: FakeUsher, monkeypatch: pytest.MonkeyPatch, project: Path
) -> None:
    monkeypatch.delenv("USHER_URL")
    monkeypatch.setattr(product, "LICENSE_URL", usher.url)
    seat = asked()
    said = "\n".join(report(os.environ, Library(project, os.environ), LicenseCheck(os.environ, seat)))
    seat.release()
    assert "Licensed: Pro." in said
    assert f"server {usher.url}: usher answers" in said


@pytest.mark.parametrize("code", ["SEAT_LIMIT_REACHED", "HOLDER_LIMIT_REACHED", "SEAT_NOT_ASSIGNED"])
def test_a_refusal_promises_no_time_and_leaves_its_link_to_the_report(usher: FakeUsher, code: str) -> None:
    link = f"{usher.url}/refused#why_0"
    usher.refuse(code, "acquire", limit=1, retry_after=240, explanation_url=link)
    seat = asked()
    assert "try again" not in seat.sentence()
    assert link not in seat.sentence()
    assert str(list(license_report(seat))).count(link) == 1


def test_without_a_renewal_page_the_warning_names_no_address(usher: FakeUsher) -> None:
    usher.plan.license_expires_at = usher.now() + 5 * 86_400
    seat = asked()
    said = seat.sentence()
    seat.release()
    assert said.endswith("Renew it through the vendor.")


@pytest.mark.parametrize("code", ["SEAT_LIMIT_REACHED", "LICENSE_SUSPENDED", "LICENSE_NOT_FOUND"])
def test_every_refusal_blocks_the_start(usher: FakeUsher, project: Path, code: str) -> None:
    usher.refuse(code, "acquire")
    surface = Recorder()
    assert ProjectOrchestrator(project, surface=surface).run() == 1
    assert "`coditect export`" in str(surface.notices)


def test_a_renewal_page_that_the_server_gives_later_is_used(usher: FakeUsher) -> None:
    usher.plan.license_expires_at = usher.now() + 5 * 86_400
    seat = asked()
    with patch("orchestration.renewal.ask", return_value=seat_words.Renewal("https://acme.example/portal")):
        seat.ask_again()
    said = seat.sentence()
    seat.release()
    assert said.endswith("Renew it at https://acme.example/portal")


def test_the_report_lists_excluded_features_apart(usher: FakeUsher) -> None:
    usher.plan.entitlements = {"agents": 5, "gpu": True, "rest_api": "off", "sync": 0}
    seat = asked()
    lines = list(license_report(seat))
    seat.release()
    assert "  Included: agents = 5, gpu" in lines
    assert "  Not included: rest_api, sync" in lines


@pytest.mark.parametrize(("ca", "cause"), [("missing", "missing.pem"), ("other", "is not trusted")])
def test_an_offline_start_names_a_fault_of_tls(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, ca: str, cause: str
) -> None:
    with FakeUsher(tls=True) as server, FakeUsher(tls=True) as other:
        server.plan.offline_start = True
        for name, value in server.environment.items():
            monkeypatch.setenv(name, value)
        asked().release()
        monkeypatch.setenv("USHER_CACERT", str(other.ca_file if ca == "other" else tmp_path / "missing.pem"))
        seat = asked()
        said, entitled = seat.sentence(), seat.entitled
        seat.release()
    assert entitled
    assert cause in said


def test_a_persons_request_reads_a_plan_that_was_just_bought(usher: FakeUsher) -> None:
    usher.plan.entitlements = {"sync": 0}
    seat = asked()
    usher.plan.entitlements = {"sync": 1}
    seat.ask_again()
    lines = list(license_report(seat))
    seat.release()
    assert "  Included: sync = 1" in lines


@pytest.mark.parametrize("value", [0, "0", False, "false", "no", "Off", 1, True, "yes", None])
def test_only_a_value_that_means_no_excludes_a_feature(value: object) -> None:
    assert excludes(value) is (value not in (1, "yes", None))


def test_a_distant_end_of_the_grace_is_a_plain_date() -> None:
    now, end = datetime(2027, 1, 3, 12).astimezone(), datetime(2027, 1, 17, 12).astimezone()
    assert seat_words.grace(None, end, now, {}, must_stay_open=False).endswith("work until 17 January 2027.")
    assert seat_words.badge(usher_client.State.GRACE, None, end, now).endswith("licensed until 17 January 2027")


def test_no_message_claims_that_the_holder_is_on_another_device(usher: FakeUsher) -> None:
    usher.refuse("SEAT_LIMIT_REACHED", "acquire", limit=1)
    for said in (asked().sentence(), last_refusal.lines(os.environ)[0]):
        assert "on this computer or another" in said


def test_a_time_of_today_has_its_preposition() -> None:
    now, end = datetime(2027, 1, 3, 12).astimezone(), datetime(2027, 1, 3, 12, 2).astimezone()
    assert seat_words.renewal(end, now, None).startswith("The license ends at 12:02 today.")
    assert seat_words.badge(usher_client.State.GRACE, None, end, now).endswith("licensed until 12:02 today")


@pytest.mark.usefixtures("usher")
def test_the_doctor_fails_if_sessions_cannot_be_saved(monkeypatch: pytest.MonkeyPatch, project: Path) -> None:
    monkeypatch.setenv("CODITECT_STATE_DIR", str(project / "README.md" / "state"))
    check = LicenseCheck(os.environ)
    assert "[fail] sessions: cannot be saved in" in "\n".join(check)
    assert not check.passed
