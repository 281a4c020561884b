//! The deadlines of a session: its token, its client's grace period, and the session itself.

use crate::activation::Activation;
use crate::catalogue::{OfflineMode, PlanTerms, ResolvedLicense};
use crate::time::{At, SessionTime, Span};

/// A client stops this long before its seat is freed, to allow for the delay of the response. For a ttl below one
/// minute, the margin is a sixth of the ttl instead.
const MARGIN: Span = Span::from_secs(10);

/// The maximum margin for clock drift. The cluster clock may run up to 0.1 % faster than a client's clock, until it has
/// gained the minute beyond which it would step instead.
/// Long sessions therefore get a margin of 0.2 % of their length, up to this value.
const MARGIN_SLEWED_MAX: Span = Span::from_secs(65);

/// The deadlines of a session, which each heartbeat moves.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Until {
    /// When the session's token expires.
    pub(crate) token: At,
    /// When a client without contact to the server must stop.
    pub(crate) grace: At,
    /// When the session expires without a heartbeat.
    pub(crate) deadline: SessionTime,
}

impl Until {
    /// The deadlines after a heartbeat at cluster time `at` and session time `now`. The token and the grace period
    /// never last beyond the license's end.
    pub(crate) fn of(terms: &PlanTerms, license_end: Option<At>, at: At, now: SessionTime) -> Self {
        let life = token_life(terms.ttl);
        let grace = match terms.offline {
            OfflineMode::Strict => life,
            OfflineMode::Lenient | OfflineMode::Reserved => terms.grace.max(life),
        };
        let clamp = |end: At| license_end.map_or(end, |license_end| end.min(license_end));
        Self {
            token: clamp(at.after(life)),
            grace: clamp(at.after(grace)),
            deadline: now.after(held_for(terms)),
        }
    }

    /// Like [`Self::of`], with the terms of a license. If the session belongs to an activation, its token and grace
    /// period last no longer than a permit would.
    pub(crate) fn of_session(
        terms: ResolvedLicense<'_>,
        activation: Option<&Activation>,
        at: At,
        now: SessionTime,
    ) -> Self {
        let end = activation.map_or(terms.signed_until(), |row| terms.runs_until(row, at));
        Self::of(&terms.plan.terms, end, at, now)
    }

    /// The deadlines of a loan that ends at `end`. Its seat is held in session time, so no step of the clock frees it.
    pub(crate) fn of_loan(end: At, at: At, now: SessionTime) -> Self {
        let life = end.since(at);
        Self {
            token: end,
            grace: end,
            deadline: now.after(life).after(margin(life).max(MARGIN)),
        }
    }
}

/// How long a session keeps its seat after a heartbeat.
pub fn held_for(terms: &PlanTerms) -> Span {
    match terms.offline {
        OfflineMode::Strict | OfflineMode::Lenient => terms.ttl,
        // The seat is held until the end of the client's grace period.
        OfflineMode::Reserved => {
            let grace = terms.grace.max(token_life(terms.ttl));
            Span::from_ms(grace.ms().saturating_add(margin(grace).ms())).max(terms.ttl)
        }
    }
}

/// The lifetime of a token, which is always shorter than its session.
fn token_life(ttl: Span) -> Span {
    ttl.less(margin(ttl))
}

/// The longest allowed interval between heartbeats. The interval plus a sixth of it must fit into a token's lifetime,
/// so that a retry after one lost heartbeat is still in time.
pub fn heartbeat_max(ttl: Span) -> Span {
    Span::from_ms(token_life(ttl).ms() / 7 * 6)
}

/// The margin between a client's stop and the end of its seat, for a session of length `hold`.
fn margin(hold: Span) -> Span {
    let travelling = MARGIN.min(Span::from_ms(hold.ms() / 6));
    let slewed = MARGIN_SLEWED_MAX.min(Span::from_ms(hold.ms() / 500));
    travelling.max(slewed)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalogue::HolderPolicy;

    fn terms(offline: OfflineMode, ttl: Span, grace: Span) -> PlanTerms {
        PlanTerms {
            seats: 1,
            overage_max: 0,
            ttl,
            heartbeat: Span::from_secs(1),
            offline,
            grace,
            ghosts_max: None,
            sessions_per_holder_max: 1,
            holder: HolderPolicy::Fingerprint,
            entitlements: [].into(),
        }
    }

    const AT: At = At::from_ms(1_000_000_000);
    const NOW: SessionTime = SessionTime::from_ms(5_000_000);
    const TTL: Span = Span::from_secs(360);
    const DAY: Span = Span::from_secs(86_400);

    #[test]
    fn a_token_ends_before_its_session() {
        assert_eq!(token_life(TTL), Span::from_secs(350));
        assert_eq!(token_life(Span::from_secs(60)), Span::from_secs(50));
        assert_eq!(token_life(Span::from_secs(6)), Span::from_secs(5));
        assert_eq!(token_life(Span::from_secs(2)), Span::from_ms(1_667));
    }

    #[test]
    fn a_client_stops_before_its_seat_is_freed_even_if_the_clusters_clock_runs_faster() {
        for hours in [1, 3, 10, 24, 24 * 30] {
            let hold = Span::from_secs(hours * 3_600);
            // The cluster clock gains at most 0.1 %, and at most one minute. A larger difference is corrected by a
            // step, which does not advance session time.
            let gained = Span::from_ms((hold.ms() / 1_000).min(60_000));
            assert!(token_life(hold) < hold.less(gained), "{hours} h");
            let reserved = Until::of(&terms(OfflineMode::Reserved, TTL, hold), None, AT, NOW);
            assert!(
                reserved.grace.after(gained).ms() - AT.ms() < reserved.deadline.ms() - NOW.ms(),
                "{hours} h"
            );
        }
    }

    #[test]
    fn strict_has_no_grace_lenient_has_grace_and_reserved_also_keeps_the_seat() {
        let strict = Until::of(&terms(OfflineMode::Strict, TTL, DAY), None, AT, NOW);
        let token = AT.after(Span::from_secs(350));
        assert_eq!(
            strict,
            Until {
                token,
                grace: token,
                deadline: NOW.after(TTL)
            }
        );
        let lenient = Until::of(&terms(OfflineMode::Lenient, TTL, DAY), None, AT, NOW);
        assert_eq!(
            lenient,
            Until {
                token,
                grace: AT.after(DAY),
                deadline: NOW.after(TTL)
            }
        );
        let reserved = Until::of(&terms(OfflineMode::Reserved, TTL, DAY), None, AT, NOW);
        assert_eq!(
            reserved,
            Until {
                token,
                grace: AT.after(DAY),
                deadline: NOW.after(DAY).after(Span::from_secs(65))
            }
        );
    }

    #[test]
    fn grace_covers_the_token_and_the_seat_covers_the_ttl() {
        let reserved = Until::of(&terms(OfflineMode::Reserved, TTL, Span::from_secs(5)), None, AT, NOW);
        let token = AT.after(Span::from_secs(350));
        assert_eq!(
            reserved,
            Until {
                token,
                grace: token,
                deadline: NOW.after(TTL)
            }
        );
    }

    #[test]
    fn no_deadline_for_clients_is_after_the_licenses_end() {
        let end = AT.after(Span::from_secs(100));
        let until = Until::of(&terms(OfflineMode::Lenient, TTL, DAY), Some(end), AT, NOW);
        assert_eq!(
            until,
            Until {
                token: end,
                grace: end,
                deadline: NOW.after(TTL)
            }
        );
    }
}
