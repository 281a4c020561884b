//! What a table asks for: customers, their licenses, and the people who get a seat.

use std::collections::{BTreeMap, BTreeSet};

use ledger::Ledger;
use ledger::catalogue::LicenseStatus;
use ledger::id::{CustomerId, LicenseId, PlanId, SecretHash};
use ledger::time::At;
use usher_api::Api;
use usher_api::http::text::Reference;

use super::access::Effect;
use super::calendar::{Calendar, When};
use super::customers::{Customers, Said};
use super::headings::Field;
use super::plans::{Plan, Plans};
use super::report::ImportOption;
use super::sheet::Row;
use super::shops::Status;
use super::status;
use super::terms::{Reader, RowTerms, TERMS};

/// What distinguishes the licenses of one customer and plan.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum LicenseName {
    /// The vendor's reference for the license, or its id.
    Own(String),
    Key(SecretHash),
    None,
}

/// A license of the table.
pub(super) struct License<'a> {
    /// The row that has the license's values.
    pub(super) row: Row<'a>,
    /// The position of the license's customer in [`Customers::all`].
    pub(super) customer: usize,
    pub(super) plan: &'a Plan,
    pub(super) name: LicenseName,
    /// The stored license with the row's id or key, and the column that found it.
    pub(super) found: Option<(LicenseId, Field)>,
    pub(super) terms: RowTerms,
    /// The day of the license's latest purchase, in a table with a row for each payment.
    bought_at: Option<At>,
    /// The addresses of the people who get a seat, with their rows.
    pub(super) users: BTreeMap<String, Row<'a>>,
}

/// What is needed to read the rows.
pub(super) struct Context<'a> {
    pub(super) api: &'a Api,
    pub(super) plans: &'a Plans,
    /// The plan for rows that do not name a plan of this server.
    pub(super) default_plan: Option<&'a Plan>,
    pub(super) calendar: &'a Calendar,
    /// Whether new licenses are redeemable.
    pub(super) is_redeemable: bool,
}

/// Everything that a table asks for, without the rows that have a problem.
pub(super) struct Wanted<'a> {
    pub(super) customers: Customers<'a>,
    /// The licenses, in the order of the table.
    pub(super) licenses: Vec<License<'a>>,
}

/// Caches the plan for each pair of `Product` and `Plan` cells, or the reason why no plan matches.
type PlanCache<'a> = BTreeMap<(Option<&'a str>, Option<&'a str>), Result<&'a Plan, String>>;

impl<'a> Wanted<'a> {
    pub(super) fn of(rows: &[Row<'a>], context: &Context<'a>) -> Self {
        let mut rows_by_clarity: Vec<_> = rows.iter().map(|row| (*row, Said::of(*row))).collect();
        let mut wanted = Self {
            customers: Customers::stored(context.api, rows_by_clarity.iter().map(|(_, said)| said)),
            licenses: Vec::new(),
        };
        // Rows with a known reference come first, then those with a new reference, then those without one. The customer
        // of a vague row then does not depend on the order of the table.
        rows_by_clarity.sort_by_cached_key(|(_, said)| {
            let reference = said.reference.as_deref();
            reference.map_or(2, |reference| {
                u8::from(wanted.customers.with_reference(reference).is_none())
            })
        });
        let (reader, mut plans) = (Reader::new(rows, context.calendar), PlanCache::new());
        for (row, said) in rows_by_clarity {
            let license = wanted.read(context, &mut plans, row, said, reader.read(row));
            wanted.licenses.extend(license.filter(|_| !row.is_refused()));
        }
        join(&mut wanted.licenses);
        wanted
    }

    /// The license of a row, if it has one.
    fn read(
        &mut self,
        context: &Context<'a>,
        plans: &mut PlanCache<'a>,
        row: Row<'a>,
        said: Said,
        mut terms: RowTerms,
    ) -> Option<License<'a>> {
        let api = context.api;
        // Ids of other systems mean nothing here.
        let id = row.get(Field::Id).and_then(|id| id.parse::<LicenseId>().ok());
        let key = terms.key.as_ref().map(|key| api.lookup().license_key(key.reveal()));
        let stored = api.cluster().ledger(|ledger| {
            let by_id = id.and_then(|id| Some((ledger.license(id)?, Field::Id)));
            let (stored, field) = by_id.or_else(|| Some((ledger.license_by_key(&key?)?, Field::Key)))?;
            Some(((stored.id, field), stored.customer, stored.plan))
        });
        if terms.status == Some(Status::InStock) && stored.is_none() {
            row.note("Keys in stock were not sold, and are left out");
            row.has_effect(Effect::NotImported);
            return None;
        }
        let (user, own) = (row.address(Field::User), row.text::<Reference>(Field::License));
        // Releases before 0.4.0 imported a gift for its buyer. An existing license therefore keeps its customer.
        let said = if row.get(Field::Recipient).is_some() && stored.is_some() {
            Said::default()
        } else {
            said
        };
        let customer = self
            .customers
            .find(api, row, said, stored.map(|(_, customer, _)| customer));
        let implied = stored.map(|(.., plan)| plan).or_else(|| {
            let customer = self.customers.all[customer.filter(|_| user.is_some() && key.is_none())?].id;
            api.cluster()
                .ledger(|ledger| only_plan(ledger, customer))
                .filter(|_| context.default_plan.is_none())
        });
        let plan = plan(context, plans, row, implied.and_then(|id| context.plans.get(id)))?;
        terms.fit(row, plan);
        let own = own.or_else(|| id.map(|id| id.to_string())).map(LicenseName::Own);
        Some(License {
            row,
            customer: customer?,
            plan,
            name: own.or(key.map(LicenseName::Key)).unwrap_or(LicenseName::None),
            found: stored.map(|(found, ..)| found),
            bought_at: terms.starts.filter(|_| terms.is_start_assumed),
            terms,
            users: user.map(|user| (user, row)).into_iter().collect(),
        })
    }
}

/// The plan of a customer's only license.
fn only_plan(ledger: &Ledger, customer: CustomerId) -> Option<PlanId> {
    let all = ledger.licenses_of(customer);
    let mut standing = all.filter(|license| !matches!(license.status, LicenseStatus::Revoked { .. }));
    standing
        .next()
        .filter(|_| standing.next().is_none())
        .map(|license| license.plan)
}

/// Returns the plan that a row names, or else `implied`, the plan of the row's stored license, or else the default
/// plan.
fn plan<'a>(
    context: &Context<'a>,
    cache: &mut PlanCache<'a>,
    row: Row<'a>,
    implied: Option<&'a Plan>,
) -> Option<&'a Plan> {
    let (product, name) = (row.read(Field::Product, Ok), row.read(Field::Plan, Ok));
    let fallback = implied.or(context.default_plan);
    if product.is_none() && name.is_none() {
        // A list of customers can have values that look like a license's: the console's has the sum of seats, and a
        // shop's has the creation date. They do not require a plan.
        let is_customer = row.get(Field::Id).is_some_and(|id| id.parse::<CustomerId>().is_ok());
        let mut of_license = [Field::License, Field::User].into_iter().chain(TERMS);
        let given = of_license.find(|field| row.get(*field).is_some() && *field != Field::Starts && !is_customer);
        if let (None, Some(field)) = (fallback, given) {
            let problem = format!("missing, but there is a value for {}; name the plan", field.heading());
            row.refuse_with(Field::Plan, problem, Some(ImportOption::Plan));
        }
        return fallback;
    }
    let problem = match cache
        .entry((product, name))
        .or_insert_with(|| named_plan(context, product, name))
    {
        Ok(plan) if name.is_some() => return Some(plan),
        // The row names only a product, which is no reason to change the plan of a stored license.
        Ok(plan) => {
            return implied
                .filter(|implied| {
                    implied.product == plan.product && Some(plan.id) == context.default_plan.map(|plan| plan.id)
                })
                .or(Some(plan));
        }
        Err(problem) => problem,
    };
    let sold = product.map_or_default(|product| context.plans.sold_as(product));
    let fits = |plan: &&Plan| sold.is_empty() || sold.iter().any(|sold| sold.id == plan.id);
    match (implied.filter(fits), context.default_plan.filter(fits)) {
        (Some(plan), _) if name.is_none() || context.default_plan.is_some() => return Some(plan),
        (_, Some(plan)) => {
            let called: Vec<_> = product.into_iter().chain(name).collect();
            let note = format!("The plan {} is used for", plan.handle);
            row.sheet.findings.borrow_mut().note_value(&note, &called.join(" "));
            return Some(plan);
        }
        _ => {}
    }
    let field = name.map_or(Field::Product, |_| Field::Plan);
    row.refuse_cell(
        field,
        (row.sheet.heading(field).unwrap_or_default(), name.or(product)),
        &*problem,
        context.default_plan.is_none().then_some(ImportOption::Plan),
    );
    None
}

fn named_plan<'a>(context: &Context<'a>, product: Option<&str>, name: Option<&str>) -> Result<&'a Plan, String> {
    let sold = product.map_or_default(|product| context.plans.sold_as(product));
    let Some(name) = name else {
        let product = pasted::excerpt(product.unwrap_or_default());
        return match sold[..] {
            [plan] => Ok(plan),
            [] => Err(format!("there is no product {product}; name the plan")),
            _ => Err(format!("{product} has several plans; name one")),
        };
    };
    // If the row's product is unknown here or is missing, the default plan's product is tried.
    let default = context
        .default_plan
        .filter(|_| sold.is_empty())
        .map(|plan| plan.product.to_string());
    let found = context
        .plans
        .find(product.filter(|_| !sold.is_empty() || !name.contains(':')), name);
    found.or_else(|problem| {
        default
            .and_then(|product| context.plans.find(Some(&product), name).ok())
            .ok_or(problem)
    })
}

/// Merges the rows that describe the same license. The additional rows repeat or omit its values, and name more users.
fn join(licenses: &mut Vec<License<'_>>) {
    // Within each customer and plan, rows without a key or reference sort last.
    licenses.sort_by_cached_key(|license| {
        (
            license.customer,
            license.plan.id,
            license.name.clone(),
            license.row.number(),
        )
    });
    drop_returned_orders(licenses);
    // The position of the first license with the current customer and plan.
    let mut first = 0;
    for next in std::mem::take(licenses) {
        if licenses
            .last()
            .is_none_or(|last| (last.customer, last.plan.id) != (next.customer, next.plan.id))
        {
            first = licenses.len();
        }
        let is_only_user = !next.users.is_empty() && TERMS.into_iter().all(|field| next.row.get(field).is_none());
        match &mut licenses[first..] {
            [.., last] if last.name == next.name => add_row(last, next),
            _ if next.name != LicenseName::None => licenses.push(next),
            [only] if is_only_user || matches!(only.name, LicenseName::Key(_)) => add_row(only, next),
            [.., last] if is_only_user || matches!(last.name, LicenseName::Key(_)) => {
                let problem =
                    "the table has several licenses of this customer and plan; add the key or the reference of one";
                next.row.refuse(Field::License, problem);
            }
            _ => licenses.push(next),
        }
    }
    licenses.sort_by_cached_key(|license| license.row.number());
}

/// Leaves out the paid row of an order that another row refunds, if the license has a further order that stands.
fn drop_returned_orders(licenses: &mut Vec<License<'_>>) {
    let order_of = |it: &License<'_>| {
        Some((
            it.customer,
            it.plan.id,
            it.name.clone(),
            it.row.get(Field::Order)?.to_owned(),
        ))
    };
    let with = |status| licenses.iter().filter(move |it| it.terms.status == Some(status));
    let returned: BTreeSet<_> = with(Status::Unpaid).filter_map(order_of).collect();
    let standing = with(Status::Active)
        .filter_map(order_of)
        .filter(|order| !returned.contains(order));
    let covered: BTreeSet<_> = standing
        .map(|(customer, plan, name, _)| (customer, plan, name))
        .collect();
    licenses.retain(|it| {
        let is_covered = it.name != LicenseName::None && covered.contains(&(it.customer, it.plan.id, it.name.clone()));
        let is_returned = order_of(it).is_some_and(|order| returned.contains(&order));
        !(is_covered && is_returned && it.terms.status == Some(Status::Active))
    });
}

/// Whether a paid and an unpaid row of one license are about different payments. Without order numbers, the unpaid row
/// may be the refund of the only payment. The paid row then counts only if it says how long it lasts.
fn are_two_payments(paid: &License<'_>, unpaid: &License<'_>) -> bool {
    if let Some((one, other)) = paid.row.get(Field::Order).zip(unpaid.row.get(Field::Order)) {
        return one != other;
    }
    let has_end = paid.terms.ends.and_then(When::at).is_some();
    has_end
        && paid
            .bought_at
            .zip(unpaid.bought_at)
            .is_some_and(|(one, other)| one != other)
}

fn add_row<'a>(license: &mut License<'a>, mut next: License<'a>) {
    let states = [license.terms.status, next.terms.status];
    let has = |status| states.contains(&Some(status));
    let is_covered = match states {
        [Some(Status::Active), Some(Status::Unpaid)] => are_two_payments(license, &next),
        [Some(Status::Unpaid), Some(Status::Active)] => are_two_payments(&next, license),
        _ => false,
    };
    if is_covered && license.name == next.name {
        if license.terms.status == Some(Status::Unpaid) {
            std::mem::swap(license, &mut next);
        }
        license.users.extend(next.users);
        return next
            .row
            .note("Refunded and failed payments are left out, because another payment covers their license");
    }
    let (first, row) = (license.row, next.row);
    // A shop has a row for each payment of a subscription, each with its own date. So purchase dates are not compared.
    let is_compared = |field: &Field| *field != Field::Starts || !next.terms.is_start_assumed;
    let mut fields = TERMS.into_iter().filter(is_compared);
    let differs = fields.find(|field| row.get(*field).is_some_and(|value| first.get(*field) != Some(value)));
    let mut other_status = next.terms.status.is_some() && next.terms.status != license.terms.status;
    if has(Status::Blocked) && has(Status::Unpaid) {
        (license.terms.status, other_status) = (Some(Status::Blocked), false);
    }
    let days = license
        .bought_at
        .zip(next.bought_at)
        .filter(|_| next.name != LicenseName::None);
    if let Some((before, now)) = days.filter(|(before, now)| other_status && before != now) {
        row.note("Rows of one license differ in their status. The status of the latest purchase is used");
        other_status = false;
        if now > before {
            license.terms.status = next.terms.status;
        }
    }
    license.bought_at = license.bought_at.max(next.bought_at);
    let column = status::differing(first, row).unwrap_or_default();
    let (differs, first) = (differs.or(other_status.then_some(Field::Status)), first.number());
    match (differs, &next.name) {
        (None, _) if !next.users.is_empty() => license.users.extend(next.users),
        (None, LicenseName::Key(_) | LicenseName::Own(_)) => row.note("Rows that repeat a license are left out"),
        (Some(field), LicenseName::Key(_) | LicenseName::Own(_)) => {
            let problem = format!("differs from row {first}, which is the same license; use the same value in both \
                rows, or remove one row");
            match field {
                Field::Status => row.refuse_cell(field, (column, None), problem, None),
                _ => row.refuse(field, problem),
            }
        }
        (_, LicenseName::None) => row.refuse(
            Field::Plan,
            format!("row {first} has a license of this customer and plan too; give each its own reference, such as its order number, in a column License"),
        ),
    }
}
