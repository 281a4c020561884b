//! Finds the customer of each row, among the stored customers and those of the rows above.

use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue;
use ledger::id::CustomerId;
use usher_api::Api;
use usher_api::http::text::{Name, Reference};
use usher_node::email;

use super::access::Effect;
use super::headings::{Field, meaning};
use super::report::ImportOption;
use super::sheet::{Row, checked};

/// How many customers are copied while the ledger is locked.
const PAGE: usize = 1_000;

/// The customer data in a row.
#[derive(Default)]
pub(super) struct Said {
    pub(super) reference: Option<String>,
    pub(super) name: Option<String>,
    pub(super) email: Option<String>,
    /// The reference that an earlier import would have given the customer if it knew only the order number, such as
    /// `order 123`.
    order: Option<String>,
}

impl Said {
    pub(super) fn of(row: Row<'_>) -> Self {
        if let email @ Some(_) = row.address(Field::Recipient) {
            row.note("A gift belongs to its recipient, not to its buyer");
            return Self {
                email,
                ..Self::default()
            };
        }
        let email = row.address(Field::Email);
        // Shops give all guests the number 0 or -1.
        let is_guest = |reference: &String| {
            ["0", "-1"].contains(&&**reference) && (email.is_some() || row.sheet.has(Field::Order))
        };
        let reference = row
            .text::<Reference>(Field::Reference)
            .filter(|reference| !is_guest(reference));
        let order = || checked::<Reference>(&format!("order {}", row.text::<Reference>(Field::Order)?)).ok();
        let person = || {
            let names = [Field::FirstName, Field::LastName].map(|field| row.text::<Name>(field));
            checked::<Name>(&names.into_iter().flatten().collect::<Vec<_>>().join(" ")).ok()
        };
        let name = row
            .text::<Name>(Field::Company)
            .or_else(|| row.text::<Name>(Field::Customer));
        let is_needed = reference.is_none() && email.is_none();
        let order = if is_needed {
            order()
        } else {
            row.get(Field::Order).map(|order| format!("order {order}"))
        };
        Self {
            reference: reference.or_else(|| order.clone().filter(|_| is_needed)),
            order,
            name: name.or_else(person),
            email,
        }
    }
}

/// A stored customer, or a new one.
pub(super) struct Customer<'a> {
    pub(super) id: CustomerId,
    pub(super) stored: Option<Arc<catalogue::Customer>>,
    /// The customer's first row, if the table mentions the customer.
    pub(super) row: Option<Row<'a>>,
    /// The customer's data from the table. For a stored customer, `reference` is set only if the table gives it a new
    /// one.
    pub(super) said: Said,
}

impl Customer<'_> {
    /// The reference that the report shows.
    pub(super) fn reference(&self) -> String {
        let stored = self.stored.as_ref().and_then(|stored| stored.reference.as_deref());
        let reference = self.said.reference.as_deref().or(stored);
        reference.map_or_else(|| self.id.to_string(), str::to_owned)
    }

    /// Returns the stored name, or else the name from the table. A new customer without a name is named after its
    /// e-mail address or reference.
    pub(super) fn name(&self) -> String {
        let Said {
            reference, name, email, ..
        } = &self.said;
        let new = name.as_deref().or(email.as_deref()).or(reference.as_deref());
        let name = self
            .stored
            .as_ref()
            .map_or(new.unwrap_or_default(), |stored| &stored.name);
        name.chars().take(200).collect()
    }

    /// Whether the customer is stored with its reference as its name.
    fn is_nameless(&self) -> bool {
        self.stored
            .as_ref()
            .is_some_and(|stored| stored.reference.as_ref() == Some(&stored.name))
    }

    /// Compares a row with this customer: whether the names match, and whether the addresses match. A result is `None`
    /// if either side lacks the value.
    fn agrees_with(&self, said: &Said) -> [Option<bool>; 2] {
        let (name, address) = match &self.stored {
            Some(stored) => (Some(&*stored.name), stored.email.as_deref()),
            None => (self.said.name.as_deref(), self.said.email.as_deref()),
        };
        [(name, &said.name), (address, &said.email)]
            .map(|(own, other)| Some(email::canonical(own?) == email::canonical(other.as_ref()?)))
    }
}

/// Maps a text in canonical form to the positions of the customers that have it.
#[derive(Default)]
struct Index(BTreeMap<String, Vec<usize>>);

impl Index {
    fn add(&mut self, text: Option<&str>, at: usize) {
        if let Some(text) = text {
            self.0.entry(email::canonical(text.trim())).or_default().push(at);
        }
    }

    fn get(&self, text: Option<&str>) -> &[usize] {
        text.and_then(|text| self.0.get(&email::canonical(text)))
            .map_or(&[], Vec::as_slice)
    }
}

#[derive(Default)]
pub(super) struct Customers<'a> {
    pub(super) all: Vec<Customer<'a>>,
    by_id: BTreeMap<CustomerId, usize>,
    by_reference: Index,
    by_email: Index,
    /// The stored customers that have no reference, or only their e-mail address as a reference. Only these can get a
    /// reference from the table.
    free_by_email: Index,
    free_by_name: Index,
}

impl<'a> Customers<'a> {
    /// Loads the stored customers whose reference, address or name appears in `rows`.
    pub(super) fn stored<'s>(api: &Api, rows: impl Iterator<Item = &'s Said>) -> Self {
        let texts = rows
            .flat_map(|said| [&said.reference, &said.email, &said.name, &said.order])
            .flatten();
        let texts: HashSet<String> = texts.map(|text| email::canonical(text)).collect();
        let ids: HashSet<CustomerId> = texts.iter().filter_map(|text| text.parse().ok()).collect();
        let is_meant = |stored: &catalogue::Customer| {
            let own = [stored.reference.as_ref(), stored.email.as_ref(), Some(&stored.name)];
            ids.contains(&stored.id)
                || own
                    .into_iter()
                    .flatten()
                    .any(|text| texts.contains(&email::canonical(text.trim())))
        };
        let (mut customers, mut after) = (Self::default(), None);
        loop {
            let page: Vec<_> = api
                .cluster()
                .ledger(|ledger| ledger.customers(after).take(PAGE).cloned().collect());
            let Some(last) = page.last() else { return customers };
            after = Some(last.id);
            for stored in page.into_iter().filter(is_meant) {
                customers.add_stored(stored);
            }
        }
    }

    fn add_stored(&mut self, stored: catalogue::Customer) -> usize {
        let at = self.all.len();
        self.by_id.insert(stored.id, at);
        self.by_reference.add(stored.reference.as_deref(), at);
        self.by_email.add(stored.email.as_deref(), at);
        if stored.reference.is_none() || stored.reference == stored.email {
            self.free_by_email.add(stored.email.as_deref(), at);
            self.free_by_name.add(Some(&stored.name), at);
        }
        self.all.push(Customer {
            id: stored.id,
            stored: Some(Arc::new(stored)),
            row: None,
            said: Said::default(),
        });
        at
    }

    /// Returns the position of a stored customer, and loads the customer if no row has named it.
    fn with_id(&mut self, api: &Api, id: CustomerId) -> Option<usize> {
        let known = self.by_id.get(&id).copied();
        known.or_else(|| Some(self.add_stored(api.cluster().ledger(|ledger| ledger.customer(id).cloned())?)))
    }

    /// Finds the customer with this id, or with this reference, ignoring case.
    pub(super) fn with_reference(&self, reference: &str) -> Option<usize> {
        let by_id = reference.parse().ok().and_then(|id| self.by_id.get(&id));
        let similar = self.by_reference.get(Some(reference));
        let exact = similar.iter().find(|at| self.all[**at].reference().trim() == reference);
        by_id.or(exact).or(similar.first()).copied()
    }

    /// Returns the position of a row's customer. `owner` is the customer of the stored license that has the row's id or
    /// key.
    pub(super) fn find(&mut self, api: &Api, row: Row<'a>, said: Said, owner: Option<CustomerId>) -> Option<usize> {
        let owner = owner.and_then(|id| self.with_id(api, id));
        let has_reference = said.reference.is_some();
        let at = match (&said.reference, &said.email) {
            (Some(reference), _) => self.by_new_reference(api, row, reference, &said),
            (None, Some(address)) => self.by_address(api, row, address, &said, owner)?,
            (None, None) => {
                let is_in_stock = row.sheet.has(Field::Order) && row.get(Field::Key).is_some() && said.name.is_none();
                if owner.is_none() && is_in_stock {
                    row.note("Keys without an order and a customer were not sold, and are left out");
                    row.has_effect(Effect::NotImported);
                } else if owner.is_none() && !row.is_refused() {
                    let problem = "missing; give your own number for the customer, or an e-mail address";
                    row.refuse_with(Field::Reference, problem, Some(ImportOption::Columns));
                }
                owner?
            }
        };
        let customer = &mut self.all[at];
        let first = customer.row.get_or_insert(row).number();
        if customer.stored.is_none() && customer.said.email.is_none() {
            self.by_email.add(said.email.as_deref(), at);
        }
        let name = if row.get(Field::Company).is_some() {
            Field::Company
        } else {
            Field::Customer
        };
        let known = &mut customer.said;
        for (field, found, known) in [
            (name, said.name, &mut known.name),
            (Field::Email, said.email, &mut known.email),
        ] {
            match (found, &known) {
                (Some(found), None) => *known = Some(found),
                (Some(found), Some(known)) if found.to_lowercase() != known.to_lowercase() && has_reference => {
                    row.refuse(
                        field,
                        format!(
                            "differs from {known} in row {first}, which has the same reference; use the same value \
                            in both rows"
                        ),
                    );
                }
                (Some(found), Some(known)) if found.to_lowercase() != known.to_lowercase() => {
                    row.note("Rows with the same address are one customer, who gets the first name in the table");
                }
                _ => {}
            }
        }
        Some(at)
    }

    /// Finds the customer with a row's reference, unless the name and address show that the row means another customer.
    fn by_known_reference(&self, row: Row<'a>, reference: &str, said: &Said) -> Option<usize> {
        let at = self.with_reference(reference)?;
        let (customer, agrees) = (&self.all[at], self.all[at].agrees_with(said));
        if customer.reference().trim() != reference && reference.parse::<CustomerId>().is_err() {
            if agrees.contains(&Some(false)) && !agrees.contains(&Some(true)) {
                row.note("References that differ only in case, with another name or address, are different customers");
                return None;
            }
            row.note("References that differ only in upper and lower case are one customer");
        }
        let heading = || row.sheet.heading(Field::Reference).and_then(meaning);
        // Two systems can give the same small number to different customers.
        if customer.stored.is_some() && agrees == [Some(false); 2] && heading().is_none_or(|(_, rank)| rank > 0) {
            let problem = format!(
                "{} has this reference, but another name and address. If this row means that customer, rename the \
                 column to `Reference`. Otherwise, ignore the column",
                customer.name()
            );
            row.refuse(Field::Reference, problem);
        }
        Some(at)
    }

    /// Finds a stored customer without a reference that matches the row.
    fn free(&self, row: Row<'a>, said: &Said) -> Option<usize> {
        let only = |found: &[usize]| {
            found
                .first()
                .copied()
                .filter(|at| found.len() == 1 && self.all[*at].row.is_none())
        };
        let same_name = self.free_by_name.get(said.name.as_deref());
        if let Some(at) = only(self.free_by_email.get(said.email.as_deref())) {
            return Some(at);
        }
        let by_order = only(self.by_reference.get(said.order.as_deref()));
        if by_order
            .is_some_and(|at| !self.all[at].agrees_with(said).contains(&Some(false)) || self.all[at].is_nameless())
        {
            return by_order;
        }
        // Anyone can sign up under a company's name. Such a customer has an e-mail address, so only customers without
        // one are matched by name.
        let by_name = only(same_name).filter(|at| {
            self.all[*at]
                .stored
                .as_ref()
                .is_some_and(|stored| stored.email.is_none())
        });
        let same_address = self.by_email.get(said.email.as_deref());
        if by_name.is_some() {
            row.note("Existing customers without a reference and an address are recognised by their names");
        } else if same_address.first().is_some_and(|at| self.all[*at].stored.is_some()) {
            row.note("New customers have the address of an existing customer with another reference");
        } else if !same_name.is_empty() {
            row.note(
                "New customers have the name of an existing customer. If a row means the existing customer, add \
                that customer's e-mail address",
            );
        }
        by_name
    }

    fn by_new_reference(&mut self, api: &Api, row: Row<'a>, reference: &str, said: &Said) -> usize {
        if let Some(at) = self.by_known_reference(row, reference, said) {
            return at;
        }
        let at = self.free(row, said).unwrap_or_else(|| self.add(api, reference));
        self.all[at].said.reference = Some(reference.to_owned());
        self.by_reference.add(Some(reference), at);
        at
    }

    fn by_address(
        &mut self,
        api: &Api,
        row: Row<'a>,
        address: &str,
        said: &Said,
        owner: Option<usize>,
    ) -> Option<usize> {
        let same_address = self.by_email.get(Some(address));
        let owner = owner.filter(|owner| same_address.contains(owner));
        if let Some(at) = owner.or_else(|| self.with_reference(address)) {
            return Some(at);
        }
        match same_address {
            [] => {
                let reference = checked::<Reference>(address).map_err(|problem| row.refuse(Field::Email, problem));
                Some(self.by_new_reference(api, row, &reference.ok()?, said))
            }
            &[at] => Some(at),
            [one, other, ..] => {
                let [one, other] = [one, other].map(|at| self.all[*at].reference());
                let problem = format!(
                    "the customers {one} and {other} have this address; choose one by its reference, in a \
                        column `Reference`"
                );
                row.refuse(Field::Email, problem);
                None
            }
        }
    }

    fn add(&mut self, api: &Api, reference: &str) -> usize {
        self.all.push(Customer {
            id: api.cluster().ledger(|ledger| unused_id(api, ledger, reference)),
            stored: None,
            row: None,
            said: Said::default(),
        });
        self.all.len() - 1
    }
}

/// Derives the id for a new customer, which is the same on every node. Skips an id whose customer has since got another
/// reference. Reuses an id whose customer has this reference, because an earlier attempt of this import may have just
/// created it.
fn unused_id(api: &Api, ledger: &Ledger, reference: &str) -> CustomerId {
    let id = |attempt: u32| {
        let bytes = api
            .lookup()
            .derive("customer by reference", &attempt.to_be_bytes(), reference);
        CustomerId::from_bytes(std::array::from_fn(|at| bytes[at]))
    };
    let is_this = |customer: &catalogue::Customer| customer.reference.as_deref() == Some(reference);
    (0..u32::MAX)
        .map(id)
        .find(|id| ledger.customer(*id).is_none_or(is_this))
        .expect("there are fewer customers than attempts")
}
