//! Where the end, the plan, the seats and the updates of a license come from.

use jiff::tz::TimeZone;
use ledger::Ledger;
use ledger::catalogue::{License, Plan};
use ledger::id::PlanId;
use ledger::sale::{self, PaidFor, Statements};
use ledger::time::{At, Span};
use ledger::version::Feature;
use serde::Serialize;
use usher_api::counting::{UNLIMITED, grouped};
use usher_api::free_plan::as_sold;
use usher_api::http::id::{self, Id};
use usher_api::http::plural::count;
use usher_api::http::time::Timestamp;
use usher_api::time_zone;
use utoipa::ToSchema;

/// Where the values of a license come from.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Origins {
    seller: Seller,
    end: Origin,
    plan: Origin,
    seats: Origin,
    updates: Origin,
}

/// Who keeps the sale of a license.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum Seller {
    /// Staff, an import or a batch.
    Staff,
    /// A subscription at Stripe.
    Subscription,
    /// A one-time payment at Stripe.
    OneTime,
    /// Another shop.
    Shop,
}

/// Where one value comes from.
#[derive(Debug, Serialize, ToSchema)]
struct Origin {
    /// Each part builds on the one before it.
    parts: Vec<OriginPart>,
    /// The parts as one line, such as `5 sold · 1 given by staff`.
    text: String,
}

/// What has contributed to a value.
#[derive(Debug, Clone, Copy, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum OriginKind {
    /// The sale itself.
    Sold,
    /// The sale is a trial.
    Trial,
    /// Nothing was paid yet.
    Unpaid,
    /// The grace after the paid time.
    Grace,
    /// A refund or a lost dispute has ended the sale.
    Returned,
    /// The license has worked beyond the sale's end.
    Worked,
    /// A further purchase in the portal.
    Bought,
    /// Staff have given or set it.
    Staff,
    /// The license has ended, and has the free plan that follows.
    Free,
}

/// One contribution to a value, with the result so far in the member that fits the value.
#[derive(Debug, Serialize, ToSchema)]
struct OriginPart {
    kind: OriginKind,
    /// When given days begin, if that is later than the end of the part before.
    #[serde(skip_serializing_if = "Option::is_none")]
    from: Option<Timestamp>,
    /// The end of the license or of its updates. Omitted if there is no end, or nothing was paid.
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<Timestamp>,
    #[serde(skip_serializing_if = "Option::is_none")]
    plan: Option<id::PlanId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    seats: Option<u32>,
    text: String,
}

impl OriginKind {
    fn part(self, text: String) -> OriginPart {
        OriginPart {
            kind: self,
            from: None,
            until: None,
            plan: None,
            seats: None,
            text,
        }
    }

    fn until(self, end: At, text: String) -> OriginPart {
        let until = end.unless_never().filter(|end| *end > At::default()).map(Timestamp);
        OriginPart {
            until,
            ..self.part(text)
        }
    }
}

impl From<Vec<OriginPart>> for Origin {
    fn from(parts: Vec<OriginPart>) -> Self {
        let text = parts.iter().map(|part| &*part.text).collect::<Vec<_>>().join(" · ");
        Self { parts, text }
    }
}

impl Origins {
    /// Returns `None` if only staff have sold anything, because the license's own values then say everything.
    pub(super) fn of(ledger: &Ledger, license: &License) -> Option<Self> {
        let statements = ledger.statements(license);
        let free = (statements.free.as_ref()).and_then(|free| Some((ledger.plan(free.plan)?, free.updates_until)));
        let with_free = |mut parts: Vec<OriginPart>, fill: fn(&mut OriginPart, &Plan, Option<At>)| {
            if let Some((plan, updates_until)) = free {
                let mut part = OriginKind::Free.part(format!("{} since the end", plan.name));
                fill(&mut part, plan, updates_until);
                parts.push(part);
            }
            Origin::from(parts)
        };
        (ledger.supports(Feature::Sales) && !statements.is_only_staffs()).then(|| Self {
            seller: match statements.sale.seller {
                sale::Seller::Staff => Seller::Staff,
                sale::Seller::Subscription => Seller::Subscription,
                sale::Seller::OneTime => Seller::OneTime,
                sale::Seller::Shop => Seller::Shop,
            },
            end: with_free(end(&statements, &time_zone::of(ledger)), |_, _, _| {}),
            plan: with_free(plan(ledger, &statements), |part, plan, _| part.plan = Some(Id(plan.id))),
            seats: with_free(
                seats(ledger, &as_sold(ledger, license), &statements),
                |part, plan, _| part.seats = Some(plan.terms.seats),
            ),
            updates: with_free(updates(&statements), |part, _, until| part.until = until.map(Timestamp)),
        })
    }
}

fn end(statements: &Statements, zone: &TimeZone) -> Vec<OriginPart> {
    use OriginKind::{Grace, Returned, Sold, Staff, Trial, Unpaid, Worked};
    let (sale, gifts, until) = (statements.sale, statements.gifts(), |end| until(end, zone));
    let (paid, grace, is_unpaid) = (sale.paid_until, sale.grace_until, sale.paid_until == At::default());
    let is_trial = (statements.periods.last).is_some_and(|last| last.paid_for == PaidFor::Trial);
    let mut parts = vec![match () {
        () if sale.is_returned => Returned.until(paid, "Payment returned".to_owned()),
        () if is_unpaid => Unpaid.until(paid, "Not paid".to_owned()),
        () if is_trial => Trial.until(paid, format!("Trial {}", until(paid))),
        () => Sold.until(paid, format!("Paid {}", until(paid))),
    }];
    if grace > paid && !sale.is_returned {
        parts.push(if is_unpaid || grace == At::MAX {
            Grace.until(grace, format!("grace {}", until(grace)))
        } else {
            Grace.until(grace, format!("{} of grace", length(grace.since(paid))))
        });
    }
    parts.extend(
        gifts
            .end
            .map(|end| Staff.until(end, format!("set by staff to run {}", until(end)))),
    );
    let from = statements.days_from();
    let has_worked = from > gifts.end.unwrap_or(grace);
    if gifts.days > Span::default() {
        let start = if has_worked {
            format!(" from {}", date(from, zone))
        } else {
            String::new()
        };
        let text = format!("{} given by staff{start}", length(gifts.days));
        parts.push(OriginPart {
            from: has_worked.then_some(Timestamp(from)),
            ..Staff.until(statements.end(), text)
        });
    } else if has_worked {
        parts.push(Worked.until(from, format!("worked {}", until(from))));
    }
    parts
}

fn plan(ledger: &Ledger, statements: &Statements) -> Vec<OriginPart> {
    let part = |kind: OriginKind, plan: PlanId, how: &str| OriginPart {
        plan: Some(Id(plan)),
        ..kind.part(format!("{} {how}", ledger.plan(plan).map_or("", |plan| &plan.name)))
    };
    let bought = statements.purchases.as_ref().and_then(|purchases| purchases.plan);
    let mut parts = vec![part(OriginKind::Sold, statements.sale.plan, "sold")];
    parts.extend(bought.map(|plan| part(OriginKind::Bought, plan, "bought in the portal")));
    parts.extend((statements.gifts().plan).map(|plan| part(OriginKind::Staff, plan, "given by staff")));
    parts
}

fn seats(ledger: &Ledger, license: &License, statements: &Statements) -> Vec<OriginPart> {
    let part = |kind: OriginKind, seats: u32, amount: u32, how: &str| {
        let amount = if amount < UNLIMITED {
            &grouped(amount.into())
        } else {
            "Unlimited"
        };
        OriginPart {
            seats: Some(seats),
            ..kind.part(format!("{amount} {how}"))
        }
    };
    let of_plan = ledger.plan(license.plan).map_or(0, |plan| plan.terms.seats);
    let [base, sold, has] =
        [statements.sale.seats, statements.sold().seats, license.seats].map(|it| it.unwrap_or(of_plan));
    let how = statements.sale.seats.map_or("from the plan", |_| "sold");
    let mut parts = vec![part(OriginKind::Sold, base, base, how)];
    parts.extend((sold > base).then(|| part(OriginKind::Bought, sold, sold - base, "bought in the portal")));
    parts.extend((has != sold).then(|| match has.checked_sub(sold) {
        Some(given) if has < UNLIMITED => part(OriginKind::Staff, has, given, "given by staff"),
        _ => part(OriginKind::Staff, has, has, "set by staff instead"),
    }));
    parts
}

/// The end of updates is a date in UTC, as are the release dates of builds.
fn updates(statements: &Statements) -> Vec<OriginPart> {
    let part = |kind: OriginKind, how: &str, end| kind.until(end, format!("{how} {}", until(end, &TimeZone::UTC)));
    let (base, sold) = (statements.sale.updates_until, statements.sold().updates_until);
    let has = statements.paid_terms().updates_until.unwrap_or(At::MAX);
    let mut parts = vec![part(OriginKind::Sold, "Sold", base)];
    parts.extend((sold != base).then(|| part(OriginKind::Bought, "renewed in the portal", sold)));
    parts.extend((has != sold).then(|| part(OriginKind::Staff, "set by staff to run", has)));
    parts
}

fn date(at: At, zone: &TimeZone) -> String {
    time_zone::day(at, zone).strftime("%-d %b %Y").to_string()
}

fn until(end: At, zone: &TimeZone) -> String {
    (end.unless_never()).map_or_else(
        || "without an end".to_owned(),
        |end| format!("until {}", date(end, zone)),
    )
}

/// A length in the nearest number of days, or in hours if it is shorter than a day.
fn length(span: Span) -> String {
    match u32::try_from(span.secs_ceil().div_ceil(3_600)).unwrap_or(u32::MAX) {
        hours @ ..24 => count(hours, "hour"),
        hours => count(hours.saturating_add(12) / 24, "day"),
    }
}
