//! Renders the subject, the text and the HTML of a mail.

use jiff::tz::TimeZone;
use ledger::Ledger;
use ledger::catalogue::Branding;
use ledger::catalogue::{License, LicenseStatus};
use ledger::time::At;
use usher_api::counting::{Count, LicenseKind, UNLIMITED};
use usher_api::free_plan::{as_sold, free_plan_of};
use usher_api::time_zone;
use usher_licenses::catalogue::activation::{Activation, KEY};

use super::kind::Kind;
use super::message::Message;
use super::settings::public_url;
use super::template::{Template, fill};
use crate::branding::{Links, Logo};

const LAYOUT: &str = include_str!("layout.html");
const KEY_STYLE: &str = "padding:12px;background:#f4f5f7;font:15px Menlo,Consolas,monospace";
const DEFAULT_COLOUR: &str = "#1c2024";
const THEN_FREE: &str =
    "When {plan} ends, your license continues on {free_plan}, with the same key. You can get a paid plan at any time.";
const NOW_FREE: &str =
    "Your license is now on {free_plan}, with the same key. The customer portal shows how to get a paid plan.";

/// Everything that the text of a mail is made of.
pub(crate) struct Letter {
    pub(crate) template: Template,
    kind: Kind,
    branding: Branding,
    links: Links,
    /// The logo's URL, and the logo.
    logo: Option<(String, Logo)>,
    values: Vec<(&'static str, String)>,
    /// The license key, or a sentence that replaces it if the key is not shown.
    key: Option<String>,
    /// What to do with the key.
    first_steps: Option<FirstSteps>,
    /// The mail's link; `None` if the link is secret and must be hidden.
    link: Option<String>,
}

/// The activation text and the download link of a product.
struct FirstSteps {
    /// The activation text; `None` in a mail without a key.
    text: Option<String>,
    /// The label and the URL of the download link.
    download: Option<(String, String)>,
}

impl FirstSteps {
    fn of(ledger: &Ledger, message: &Message, key: Option<&str>) -> Option<Self> {
        let has_key = message.kind == Kind::Key;
        if message.is_test {
            return has_key.then(|| Self {
                text: Some("Enter this key in Example App.".to_owned()),
                download: None,
            });
        }
        let product = ledger.product(ledger.plan(ledger.license(message.license?)?.plan)?.product)?;
        let activation = Activation::of(ledger, product.id);
        (has_key || activation.download_url.is_some()).then(|| Self {
            text: has_key.then(|| activation.text_for(product).replace(KEY, key.unwrap_or("YOUR-KEY"))),
            download: activation
                .download_url
                .map(|url| (format!("Download {}", product.name), url)),
        })
    }

    fn text(&self) -> String {
        let download = self.download.iter().map(|(label, url)| format!("{label}:\n{url}"));
        self.text
            .clone()
            .into_iter()
            .chain(download)
            .collect::<Vec<_>>()
            .join("\n\n")
    }

    fn html(&self) -> String {
        let download = self.download.as_ref();
        let download = download.map(|(label, url)| format!("<p><b>{}</b></p>", anchor(label, url)));
        let text = self.text.as_ref().map(|text| format!("<p>{}</p>", lines(text)));
        text.into_iter().chain(download).collect()
    }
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
        let mut letter = Self {
            template: Template::of(ledger, kind),
            kind,
            branding: ledger.branding(),
            links: Links::of(ledger),
            logo: Logo::of(ledger).map(|logo| (public_url(ledger) + &logo.path(), logo)),
            values: if message.is_test {
                examples(kind, message.created_at)
            } else {
                values(ledger, message)
            },
            key: (kind == Kind::Key).then(|| key.to_owned()),
            first_steps: matches!(kind, Kind::Key | Kind::SeatAssigned)
                .then(|| FirstSteps::of(ledger, message, secret))
                .flatten(),
            link: if is_secret {
                secret.map(|secret| format!("{page}#{secret}"))
            } else {
                Some(page)
            },
        };
        if let Some(license) = message.license.and_then(|id| ledger.license(id)) {
            letter.add_free_plan(ledger, license);
            letter.add_reduction(ledger, license);
        }
        letter
    }

    /// Makes the reminder of a renewal name the change that waits for it.
    fn add_reduction(&mut self, ledger: &Ledger, license: &License) {
        if let Some((_, plan, seats)) = ledger
            .after_reduction(license.id)
            .filter(|_| self.kind == Kind::Renewal)
        {
            let body = self.template.body.as_deref().unwrap_or(self.kind.definition().body);
            self.template.body = Some(format!("{body}\n\nFrom that day, your change applies: {{change}}."));
            let seats = usher_api::http::plural::count(seats, "seat");
            self.values.push(("change", format!("{} with {seats}", plan.name)));
        }
    }

    /// Makes a mail about an end say which free plan follows. A vendor's own text stays, and gets the same last paragraph.
    fn add_free_plan(&mut self, ledger: &Ledger, license: &License) {
        if let Some((subject, body)) = self.kind.wording_with_free_plan()
            && let Some(free) = free_plan_of(ledger, license)
            && let Some(paid) = ledger.plan(as_sold(ledger, license).plan)
        {
            let follows = if self.kind == Kind::Ended { NOW_FREE } else { THEN_FREE };
            self.template.subject.get_or_insert_with(|| subject.to_owned());
            self.template.body = Some(format!(
                "{}\n\n{follows}",
                self.template.body.as_deref().unwrap_or(body)
            ));
            self.values.retain(|(name, _)| *name != "plan");
            self.values
                .extend([("plan", paid.name.to_string()), ("free_plan", free.name.to_string())]);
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
        let links = self.links.labelled().map(|(label, url)| format!("{label}: {url}"));
        let footer = [self.footer()].into_iter().chain(links).collect::<Vec<_>>().join("\n");
        let first_steps = self.first_steps.as_ref().map(FirstSteps::text);
        let parts = [
            Some(self.body()),
            self.key.clone(),
            first_steps,
            Some(action),
            Some(footer),
        ];
        parts.into_iter().flatten().collect::<Vec<_>>().join("\n\n") + "\n"
    }

    pub(crate) fn html(&self) -> String {
        let colour = self.branding.colour.as_deref().unwrap_or(DEFAULT_COLOUR);
        let links: Vec<_> = self.links.labelled().map(|(label, url)| anchor(label, url)).collect();
        let boxed = |key| format!("<p style=\"{KEY_STYLE}\">{}</p>", escaped(key));
        let parts = [
            ("subject", escaped(&self.subject())),
            ("brand", self.brand()),
            ("colour", escaped(colour)),
            ("ink", ink_on(colour).to_owned()),
            ("body", lines(&self.body())),
            ("key", self.key.as_deref().map_or_default(boxed)),
            ("activation", self.first_steps.as_ref().map_or_default(FirstSteps::html)),
            ("link", escaped(self.link.as_deref().unwrap_or_default())),
            ("action", escaped(self.kind.definition().action)),
            ("footer", lines(&self.footer())),
            ("links", format!("<br>{}", links.join(" · "))),
        ];
        fill(LAYOUT, |name| find(&parts, name).unwrap_or_default())
    }

    /// Returns the HTML for the logo, or else the vendor's name. The size is set in attributes, because some mail
    /// programs ignore sizes in styles.
    fn brand(&self) -> String {
        let name = escaped(self.vendor());
        let Some((url, logo)) = &self.logo else { return name };
        let (url, (width, height)) = (escaped(url), logo.fitted(240, 40));
        format!("<img src=\"{url}\" alt=\"{name}\" width=\"{width}\" height=\"{height}\">")
    }

    fn body(&self) -> String {
        // A variable without a value leaves no empty paragraph.
        self.filled(self.template.body(self.kind)).replace("\n\n\n\n", "\n\n")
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
    // The end of updates is compared with release dates, which are in UTC.
    let is_of_updates = matches!(message.kind, Kind::UpdatesEnding | Kind::UpdatesRenewed);
    let zone = if is_of_updates {
        TimeZone::UTC
    } else {
        time_zone::of(ledger)
    };
    values.extend(message.date.map(|date| ("date", date_text(date, &zone))));
    let payment = message.amount.as_ref().zip(message.date);
    let payment = payment.map(|(amount, date)| format!("payment of {amount} from {}", date_text(date, &zone)));
    values.push(("payment", payment.unwrap_or_else(|| "payment".to_owned())));
    if let Some((topic, details)) = message.report.clone() {
        let url = public_url(ledger);
        let server = url.split_once("://").map_or(&*url, |(_, rest)| rest).to_owned();
        values.extend([
            ("server", server),
            ("meter", topic.clone()),
            ("topic", topic),
            ("details", details),
        ]);
    }
    if let Some(customer) = message.customer.and_then(|id| ledger.customer(id)) {
        values.push(("customer", customer.name.to_string()));
    }
    if let Some(license) = message.license.and_then(|id| ledger.license(id))
        && let Some(plan) = ledger.plan(license.plan)
        && let Some(product) = ledger.product(plan.product)
        && let Some(limit) = ledger.seat_limit(license)
    {
        values.push(("product", product.name.to_string()));
        // A failed payment has a stored cause only if an invoice is overdue.
        let (status, cause) = message.report.clone().map_or_else(
            || ("failed", usual_cause(message.kind, &product.name)),
            |(_, cause)| ("is overdue", cause),
        );
        values.extend([("status", status.to_owned()), ("cause", cause)]);
        values.push(("plan", plan.name.to_string()));
        let (kind, seats) = (LicenseKind::of_seats(ledger, plan.id), limit.seats());
        let number = (seats < UNLIMITED).then(|| seats.to_string());
        let until = ledger.dates(license.id).updates_until;
        let updates = until.map(|until| format!(", updates until {}", date_text(until, &TimeZone::UTC)));
        let trial = message.date.filter(|_| message.kind == Kind::Key);
        let trial = trial.map(|end| format!(", as a trial until {}", date_text(end, &zone)));
        let includes = Count::included(ledger, license) + &trial.or(updates).unwrap_or_default();
        let has_ended = matches!(license.status, LicenseStatus::Revoked { .. })
            || license.expires_at.is_some_and(|end| end <= ledger.at());
        let which = format!("Its key ends with {}.", license.key_hint);
        let outcome = match message.customer {
            // If the license has moved to another customer, the payer must not learn its details.
            Some(payer) if payer != license.customer => "The license belongs to another customer now.".to_owned(),
            _ if !has_ended && ledger.fallen_back(license.id).is_some() => {
                let plans = [("free_plan", plan.name.to_string())];
                format!(
                    "{} {which}",
                    fill(NOW_FREE, |name| find(&plans, name).unwrap_or_default())
                )
            }
            _ if has_ended => format!("Your license has ended. {which}"),
            _ => format!("Your license now has the plan {}, with {includes}. {which}", plan.name),
        };
        // The refund of a top-up has a stored outcome.
        let stored = message.report.clone().filter(|_| message.kind == Kind::Refunded);
        values.extend([
            ("outcome", stored.map_or(outcome, |(_, outcome)| outcome)),
            ("seats", number.unwrap_or_else(|| "unlimited".to_owned())),
            ("includes", includes),
            ("counted", kind.seats().to_owned()),
            ("advice", key_advice(kind).to_owned()),
        ]);
    }
    values
}

/// Formats a date as the pages do, such as `3 Jan 2028`.
pub fn date_text(at: At, zone: &TimeZone) -> String {
    let text = time_zone::day(at, zone).strftime("%-d %b %Y").to_string();
    text.replace("Sep", "Sept")
}

fn usual_cause(kind: Kind, product: &str) -> String {
    match kind {
        Kind::PaymentFailed => format!("We could not collect your payment for {product}."),
        _ => String::new(),
    }
}

/// Returns the advice on using and sharing the key, for this kind of license.
const fn key_advice(kind: LicenseKind) -> &'static str {
    match kind {
        LicenseKind::Floating | LicenseKind::Units => {
            "Anyone who has the key can use your license, so share it only with your team."
        }
        LicenseKind::Named => {
            "Each person needs the key and an assigned seat. You assign seats on the page of your license."
        }
        LicenseKind::Activation => "Use the key only on your own computers. You can move it to another one later.",
        LicenseKind::Trial => "With this key, each computer gets one trial.",
    }
}

fn examples(kind: Kind, date: At) -> Vec<(&'static str, String)> {
    let details = match kind {
        Kind::MeterLow => "Used: 400\nLeft: 100\n\nUse beyond that is refused.",
        Kind::MeterUsedUp => "Used: 500\nLeft: 0\n\nUse beyond that is refused.",
        Kind::TopUpAdded => "2,000 pages",
        _ => "This is an example. A real mail has the details here.",
    };
    let values = [
        ("customer", "Example Ltd"),
        ("product", "Example App"),
        ("plan", "Pro"),
        ("seats", "10"),
        ("includes", "10 seats"),
        ("counted", "seats"),
        ("status", "failed"),
        ("cause", &usual_cause(kind, "Example App")),
        ("payment", "payment"),
        ("outcome", "Your license has ended."),
        ("advice", key_advice(LicenseKind::Floating)),
        ("server", "license.example"),
        ("topic", "backups"),
        ("meter", "pages"),
        ("details", details),
        ("date", &date_text(date, &TimeZone::UTC)),
    ];
    values.map(|(name, value)| (name, value.to_owned())).into()
}

/// Returns the text colour for a background `colour`: white if the contrast is at least 4.5 (WCAG 2), and otherwise
/// black. Web pages use the same rule.
fn ink_on(colour: &str) -> &'static str {
    let number = u32::from_str_radix(colour.trim_start_matches('#'), 16).unwrap_or(0);
    let linear = |part: f64| {
        if part <= 0.04045 {
            part / 12.92
        } else {
            ((part + 0.055) / 1.055).powf(2.4)
        }
    };
    let [_, red, green, blue] = number.to_be_bytes().map(|part| linear(f64::from(part) / 255.0));
    let luminance = 0.2126 * red + 0.7152 * green + 0.0722 * blue;
    if 1.05 / (luminance + 0.05) >= 4.5 {
        "#ffffff"
    } else {
        "#000000"
    }
}

fn anchor(label: &str, url: &str) -> String {
    format!(
        "<a href=\"{}\" style=\"color:inherit\">{}</a>",
        escaped(url),
        escaped(label)
    )
}

fn lines(text: &str) -> String {
    escaped(text).replace("\n\n", "</p><p>").replace('\n', "<br>")
}

fn escaped(text: &str) -> String {
    let entities = [('&', "&amp;"), ('<', "&lt;"), ('>', "&gt;"), ('"', "&quot;")];
    entities.iter().fold(text.to_owned(), |text, (character, entity)| {
        text.replace(*character, entity)
    })
}
