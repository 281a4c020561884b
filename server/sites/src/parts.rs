//! Installs the parts of a grant. A grant has a further part for each date on which one of its licenses starts.
//!
//! A license that another one continues does not end in the earlier part, so nothing stops if a part is a moment late.

use std::time::Duration;

use ledger::Ledger;
use ledger::command::{Command, Proposal};
use ledger::id::LicenseId;
use ledger::outcome::Outcome;
use ledger::site::{GrantPart, PutGrant, PutGrantPart};
use ledger::time::{At, Span};
use trust::{GrantClaims, GrantedLicense, read_grant_unverified};
use usher_api::http::problem::ApiError;
use usher_api::http::time::Timestamp;
use usher_node::outbox::Worker;

use crate::fitting::plan_of;
use crate::{meter_claims, terms};

const PAUSE: Duration = Duration::from_secs(1);

/// How long the worker waits after a part was refused. Each refusal is an audit record.
const PAUSE_AFTER_REFUSAL: Duration = Duration::from_secs(600);

/// A part that is not installed this long after its start is reported.
const LATE_MAX: Span = Span::from_secs(60);

/// The command that installs the part of a grant that applies `now`; `None` if a license's id is malformed.
pub(crate) fn install(claims: GrantClaims, file: &str, now: At, mut draw: impl FnMut() -> [u8; 16]) -> Option<Command> {
    let successions = successions(&claims, now);
    let (claims, from) = claims.at(now.ms());
    let licenses = claims.licenses.iter().map(|it| terms::from_claims(it, draw()));
    let put = PutGrantPart {
        grant: PutGrant {
            serial: claims.serial,
            file: file.into(),
            licenses: licenses.collect::<Option<_>>()?,
        },
        part: GrantPart {
            from: At::from_ms(from),
            next: claims.later.first().map(|it| At::from_ms(it.from_ms)),
        },
        meters: claims.counts.iter().map(meter_claims::carried).collect::<Option<_>>()?,
        successions,
    };
    Some(if put.part == GrantPart::default() && put.meters.is_empty() {
        put.grant.into()
    } else {
        Command::PutGrantPart(Box::new(put))
    })
}

/// The license that continues `old` with another plan: the only one of its product and kind of seat that the `next` part
/// adds to those from `before`, while it has nothing of the old plan.
pub(crate) fn successor<'a>(
    old: &GrantedLicense,
    before: &[GrantedLicense],
    next: &'a [GrantedLicense],
) -> Option<&'a GrantedLicense> {
    let is_same = |one: &GrantedLicense, other: &GrantedLicense| one.id == other.id || plan_of(one) == plan_of(other);
    let is_alike =
        |it: &&GrantedLicense| it.product == old.product && it.activation.is_some() == old.activation.is_some();
    let mut added = (next.iter().filter(is_alike)).filter(|it| before.iter().all(|known| !is_same(known, it)));
    let only = added.next().filter(|_| added.next().is_none());
    only.filter(|_| next.iter().all(|it| !is_same(old, it)))
}

/// The successions that lead from any part to the one that applies `now`.
fn successions(claims: &GrantClaims, now: At) -> Vec<(LicenseId, LicenseId)> {
    let (mut forward, mut back, mut before) = (Vec::new(), Vec::new(), &claims.licenses);
    let id = |it: &GrantedLicense| it.id.as_str().parse::<LicenseId>().ok();
    for part in &claims.later {
        let pair = |old| Some((id(old)?, id(successor(old, before, &part.licenses)?)?));
        if part.from_ms <= now.ms() {
            forward.extend(before.iter().filter_map(pair));
        } else {
            // This part is installed only if the clock was set back.
            back.extend(before.iter().filter_map(pair).map(|(old, new)| (new, old)));
        }
        before = &part.licenses;
    }
    forward.into_iter().chain(back.into_iter().rev()).collect()
}

/// The warning for a part that the ledger refuses.
pub fn overdue(ledger: &Ledger) -> Option<String> {
    let start = ledger
        .grant_part()
        .next
        .filter(|at| at.after(LATE_MAX) <= ledger.at())?;
    Some(format!(
        "The licenses of the grant that start at {} are not installed. The leader's log says why, and it tries again \
         every ten minutes.",
        Timestamp(start)
    ))
}

/// Installs each further part on its date. Runs as long as the server.
pub async fn run(worker: Worker) {
    loop {
        if worker.leads_after(PAUSE).await
            && let Err(error) = install_due(&worker).await
        {
            tracing::warn!(
                error = error.detail(),
                "could not install the licenses that have started"
            );
            tokio::time::sleep(PAUSE_AFTER_REFUSAL).await;
        }
    }
}

async fn install_due(worker: &Worker) -> Result<(), ApiError> {
    let now = worker.now();
    let due = |ledger: &Ledger| {
        // The installed part lies in the future after the clock was set back.
        let GrantPart { from, next } = ledger.grant_part();
        (now < from || next.is_some_and(|next| next <= now)).then_some(())?;
        Some(ledger.site()?.file.clone())
    };
    let Some(file) = worker.cluster.ledger(due) else {
        return Ok(());
    };
    let mut claims = read_grant_unverified(&file).map_err(ApiError::internal)?;
    claims.counts.clear();
    let command = install(claims, &file, now, || {
        let mut id = [0; 16];
        worker.platform.entropy.fill(&mut id);
        id
    });
    let command = command.ok_or_else(|| ApiError::internal("a license has a malformed id"))?;
    // Without an answer, the next round sees whether the part was installed.
    let Ok(applied) = worker.cluster.propose(Proposal::by_system(command)).await else {
        return Ok(());
    };
    match applied.outcome {
        Outcome::Rejected(rejection) => Err(rejection.into()),
        _ => Ok(()),
    }
}
