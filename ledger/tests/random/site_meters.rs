//! The commands that move meters between a vendor and its site.

use ledger::command::Command;
use ledger::document::{DocumentKey, DocumentWrite, WriteDocuments};
use ledger::id::{DocumentId, LicenseId};
use ledger::meter::{Period, PeriodCount};
use ledger::site::{CarriedMeters, ClosedCount, GrantPart, METERS_AT_SITE, PutGrant, PutGrantPart, SiteUse};
use ledger::time::{At, Span};

use super::dice::{Dice, Maker};
use super::{license_id, licenses, plan_id};

fn marker(license: LicenseId) -> DocumentKey {
    DocumentKey {
        collection: METERS_AT_SITE,
        id: DocumentId::from_bytes(*license.as_bytes()),
    }
}

/// Hands the meters of a license over, or takes them back.
pub(crate) fn move_meters(ledger: &ledger::Ledger, license: LicenseId, to_site: bool) -> Command {
    let key = marker(license);
    Command::WriteDocuments(Box::new(WriteDocuments {
        writes: vec![DocumentWrite {
            key,
            if_revision: ledger.document(key).map(|it| it.revision),
            body: to_site.then(|| "{}".into()),
        }],
        ..WriteDocuments::default()
    }))
}

fn count(dice: &mut Dice<'_>, from: At) -> PeriodCount {
    let [of_allowance, of_top_ups, overage] = [20, 4, 3].map(|most| u64::from(dice.below(most)));
    PeriodCount {
        used: of_allowance + of_top_ups + overage,
        of_allowance,
        of_top_ups,
        overage,
        ..PeriodCount::unused(Period::Day, from)
    }
}

/// A grant for the first plan as it is, under one of two ids.
fn grant(dice: &mut Dice<'_>) -> Command {
    let ledger = dice.ledger;
    let serial = ledger.site().map_or(1, |site| site.serial + 1);
    let terms = ledger.plan(plan_id(0)).map(|plan| (0, plan.terms.clone()));
    let end = ledger.at().after(Span::from_days(90));
    let Command::InstallGrant(grant) = licenses::grant(u8::try_from(serial).unwrap_or(u8::MAX), terms, end) else {
        unreachable!()
    };
    let (mut grant, license) = (PutGrant::from(&grant), license_id(100 + dice.byte(2)));
    for it in &mut grant.licenses {
        (it.terms.id, it.settings) = (license, ledger.plan_settings(plan_id(0)).clone());
    }
    let carried = ledger.carried_meters(license_id(0));
    Command::PutGrantPart(Box::new(PutGrantPart {
        grant,
        part: GrantPart::default(),
        successions: Vec::new(),
        meters: Vec::from_iter(carried.map(|it| CarriedMeters { license, ..it })),
    }))
}

pub(super) const SITE_METERS: &[Maker] = &[
    Maker(1, |dice| {
        if dice.ledger.site().is_some() || dice.one_in(2) {
            return grant(dice);
        }
        let (license, to_site) = (dice.license(), dice.one_in(2));
        move_meters(dice.ledger, license, to_site)
    }),
    Maker(1, |dice| {
        let (license, now) = (dice.license(), dice.ledger.at());
        let from = dice.ledger.meter_account(license, "pages").map_or(now, |it| it.from);
        let closed = (from < now && dice.one_in(3)).then(|| ClosedCount {
            count: count(dice, from),
            plan: "other".into(),
            is_complete: true,
        });
        Command::ImportUse(Box::new(SiteUse {
            license,
            meter: "pages".into(),
            open: count(dice, if closed.is_some() { now } else { from }),
            closed: Vec::from_iter(closed),
            top_ups: [(dice.text("order-", 4), dice.below(6).into())].into(),
        }))
    }),
];
