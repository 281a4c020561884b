//! Makes the subject, the text and the HTML of a mail.

use licensing::branding::Branding;
use licensing::ledger::Ledger;
use licensing::time::At;

use super::kind::Kind;
use super::message::Message;
use super::settings::public_url;
use super::template::{Template, fill};

const LAYOUT: &str = include_str!("layout.html");
const KEY_STYLE: &str = "padding:12px;background:#f4f5f7;font:15px Menlo,Consolas,monospace";
const DEFAULT_COLOUR: &str = "#1c2024";

/// Everything that the text of a mail is made of.
pub(crate) struct Letter {
    pub(crate) template: Template,
    kind: Kind,
    branding: Branding,
    values: Vec<(&'static str, String)>,
    /// The license key, or a sentence in its place.
    key: Option<String>,
    /// `None` if the link is secret and hidden.
    link: Option<String>,
}

impl Letter {
    /// Collects the data of a mail. Without `secret`, its key or secret link is hidden.
    pub(crate) fn of(ledger: &Ledger, message: &Message, secret: Option<&str>) -> Self {
        let (kind, page) = (message.kind, public_url(ledger) + &message.path);
        let key = match secret {
            Some(key) => key,
            None if message.is_test => "EXAMPLE-00000-00000-00000-00000",
            None if message.is_manual_key => "(The key is not shown here.)",
            None if message.same_key => "Your license key is unchanged.",
            None => "You can show the key in the customer portal.",
        };
        let is_secret = kind.has_secret_link() && !message.is_test;
        Self {
            template: Template::of(ledger, kind),
            kind,
            branding: ledger.branding(),
            values: if message.is_test {
                examples(message.created_at)
            } else {
                values(ledger, message)
            },
            key: (kind == Kind::Key).then(|| key.to_owned()),
            link: if is_secret {
                secret.map(|secret| format!("{page}#{secret}"))
            } else {
                Some(page)
            },
        }
    }

    pub(crate) fn vendor(&self) -> &str {
        self.branding.name.as_deref().unwrap_or("usher")
    }

    pub(crate) fn subject(&self) -> String {
        self.filled(self.template.subject(self.kind))
    }

    pub(crate) fn text(&self) -> String {
        let link = self.link.as_deref().unwrap_or("(The link is not shown here.)");
        let action = format!("{}:\n{link}", self.kind.definition().action);
        let parts = [Some(self.body()), self.key.clone(), Some(action), Some(self.footer())];
        parts.into_iter().flatten().collect::<Vec<_>>().join("\n\n") + "\n"
    }

    pub(crate) fn html(&self) -> String {
        let colour = self.branding.colour.as_deref().unwrap_or(DEFAULT_COLOUR);
        let lines = |text: &str| escaped(text).replace("\n\n", "</p><p>").replace('\n', "<br>");
        let boxed = |key| format!("<p style=\"{KEY_STYLE}\">{}</p>", escaped(key));
        let parts = [
            ("subject", escaped(&self.subject())),
            ("vendor", escaped(self.vendor())),
            ("colour", escaped(colour)),
            ("ink", ink_on(colour).to_owned()),
            ("body", lines(&self.body())),
            ("key", self.key.as_deref().map(boxed).unwrap_or_default()),
            ("link", escaped(self.link.as_deref().unwrap_or_default())),
            ("action", escaped(self.kind.definition().action)),
            ("footer", lines(&self.footer())),
        ];
        fill(LAYOUT, |name| find(&parts, name).unwrap_or_default())
    }

    fn body(&self) -> String {
        self.filled(self.template.body(self.kind))
    }

    fn footer(&self) -> String {
        match &self.branding.support {
            Some(support) => format!("{}\nSupport: {support}", self.vendor()),
            None => self.vendor().to_owned(),
        }
    }

    fn filled(&self, wording: &str) -> String {
        fill(wording, |name| match find(&self.values, name) {
            Some(value) => value,
            // The vendor's staff have no customer.
            None if matches!(name, "vendor" | "customer") => self.vendor(),
            None => "",
        })
    }
}

fn find<'a>(values: &'a [(&str, String)], name: &str) -> Option<&'a str> {
    values
        .iter()
        .find_map(|(known, value)| (*known == name).then_some(value.as_str()))
}

fn values(ledger: &Ledger, message: &Message) -> Vec<(&'static str, String)> {
    let mut values = Vec::new();
    values.extend(message.date.map(|date| ("date", day(date))));
    if let Some(customer) = message.customer.and_then(|id| ledger.customer(id)) {
        values.push(("customer", customer.name.to_string()));
    }
    if let Some(license) = message.license.and_then(|id| ledger.license(id))
        && let Some(plan) = ledger.plan(license.plan)
        && let Some(product) = ledger.product(plan.product)
        && let Some(limit) = ledger.seat_limit(license)
    {
        values.push(("product", product.name.to_string()));
        values.push(("plan", plan.name.to_string()));
        values.push(("seats", limit.seats().to_string()));
    }
    values
}

fn examples(date: At) -> Vec<(&'static str, String)> {
    let values = [
        ("customer", "Example Ltd"),
        ("product", "Example App"),
        ("plan", "Pro"),
        ("seats", "10"),
        ("date", &day(date)),
    ];
    values.map(|(name, value)| (name, value.to_owned())).into()
}

/// A date in UTC, in a form that suits a wording in any language.
fn day(at: At) -> String {
    let time = i64::try_from(at.ms())
        .ok()
        .and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    time.unwrap_or(jiff::Timestamp::MAX).strftime("%F").to_string()
}

/// Black or white, whichever is easier to read on a colour.
fn ink_on(colour: &str) -> &'static str {
    let number = u32::from_str_radix(colour.trim_start_matches('#'), 16).unwrap_or(0);
    let [_, red, green, blue] = number.to_be_bytes().map(u32::from);
    let brightness = (299 * red + 587 * green + 114 * blue) / 1_000;
    if brightness > 140 { "#000000" } else { "#ffffff" }
}

fn escaped(text: &str) -> String {
    let entities = [('&', "&amp;"), ('<', "&lt;"), ('>', "&gt;"), ('"', "&quot;")];
    entities.iter().fold(text.to_owned(), |text, (character, entity)| {
        text.replace(*character, entity)
    })
}
