//! Runs through the life cycle of a subscription and of a one-time payment in a Stripe sandbox, and compares each step
//! with what usher assumes.
//!
//! The test reads and changes a subscription with the same code as the server, and needs no cluster. `sandbox` creates and removes the
//! objects; the other modules contain the assumptions.

mod cards;
mod changes;
mod one_time;
mod sandbox;
mod steps;

use serde::Serialize;

pub use sandbox::Sandbox;

use crate::stripe::client::StripeError;

/// The steps, in their order.
#[derive(Debug, Clone, Copy)]
pub enum Step {
    SetUp,
    Purchase,
    Renewal,
    BackdatedChange,
    SeatChange,
    WaitingReduction,
    FailedChange,
    FailedPayment,
    ReplacedCard,
    Refund,
    IntervalChange,
    Cancellation,
    OneTime,
}

impl Step {
    pub const ALL: [Self; 13] = [
        Self::SetUp,
        Self::Purchase,
        Self::Renewal,
        Self::BackdatedChange,
        Self::SeatChange,
        Self::WaitingReduction,
        Self::FailedChange,
        Self::FailedPayment,
        Self::ReplacedCard,
        Self::Refund,
        Self::IntervalChange,
        Self::Cancellation,
        Self::OneTime,
    ];

    pub const fn name(self) -> &'static str {
        match self {
            Self::SetUp => "set-up",
            Self::Purchase => "purchase by invoice",
            Self::Renewal => "renewal",
            Self::SeatChange => "seat change",
            Self::BackdatedChange => "backdated change",
            Self::WaitingReduction => "waiting reduction",
            Self::FailedChange => "failed change",
            Self::FailedPayment => "failed payment",
            Self::ReplacedCard => "replaced card",
            Self::Refund => "refund",
            Self::IntervalChange => "change of interval",
            Self::Cancellation => "cancellation",
            Self::OneTime => "one-time payment",
        }
    }
}

/// An assumption that Stripe did not meet.
#[derive(Debug, Serialize)]
pub struct Difference {
    pub assumption: &'static str,
    pub expected: String,
    pub found: String,
}

/// The result of a step.
#[derive(Debug, Serialize)]
pub struct Report {
    pub step: &'static str,
    /// How many assumptions were checked.
    pub checked: usize,
    pub differences: Vec<Difference>,
    /// Why the step did not finish. Later steps cannot run then.
    pub error: Option<String>,
}

impl Report {
    const fn new(step: &'static str) -> Self {
        Self {
            step,
            checked: 0,
            differences: Vec::new(),
            error: None,
        }
    }

    pub const fn is_ok(&self) -> bool {
        self.differences.is_empty() && self.error.is_none()
    }

    #[allow(clippy::needless_pass_by_value, reason = "callers compute both values in place")]
    fn expect<T: PartialEq + Serialize>(&mut self, assumption: &'static str, expected: T, found: T) {
        let text = |value: &T| serde_json::to_string(value).unwrap_or_default();
        self.checked += 1;
        if expected != found {
            self.differences.push(Difference {
                assumption,
                expected: text(&expected),
                found: text(&found),
            });
        }
    }

    /// Stripe rounds each line of an invoice, so its total can differ by a few cents.
    fn expect_amount(&mut self, assumption: &'static str, expected: i64, found: i64) {
        let is_close = expected.abs_diff(found) <= 3;
        self.expect(assumption, if is_close { found } else { expected }, found);
    }

    fn finish(mut self, result: Result<(), StripeError>) -> Self {
        self.error = result.err().map(|error| error.to_string());
        self
    }
}

impl Sandbox {
    /// Runs the next step.
    pub async fn run(&mut self, step: Step) -> Report {
        let mut report = Report::new(step.name());
        let result = match step {
            Step::SetUp => self.set_up().await,
            Step::Purchase => steps::purchase(self, &mut report).await,
            Step::Renewal => steps::renewal(self, &mut report).await,
            Step::SeatChange => changes::seats(self, &mut report).await,
            Step::BackdatedChange => changes::backdated(self, &mut report).await,
            Step::WaitingReduction => changes::waiting_reduction(self, &mut report).await,
            Step::FailedChange => cards::failed_change(self, &mut report).await,
            Step::FailedPayment => cards::failed_payment(self, &mut report).await,
            Step::ReplacedCard => cards::replaced_card(self, &mut report).await,
            Step::Refund => steps::refund(self, &mut report).await,
            Step::IntervalChange => changes::interval(self, &mut report).await,
            Step::Cancellation => steps::cancellation(self, &mut report).await,
            Step::OneTime => one_time::run(self, &mut report).await,
        };
        report.finish(result)
    }

    /// Removes what the steps have made so far.
    pub async fn clean_up(self) -> Report {
        Report::new("clean-up").finish(self.remove().await)
    }
}
