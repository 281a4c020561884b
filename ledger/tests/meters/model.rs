//! Compares the order of spending with a model in which every single credit is an item of a list.

use ledger::meter::{Meter, Period};
use ledger::time::{At, Span};
use proptest::prelude::*;

use super::{days, limited};
use crate::random::{START, config};
use crate::world::World;

#[derive(Debug, Clone, Copy)]
enum Event {
    Spend(usize),
    /// An amount, and the hours until its end.
    TopUp(usize, Option<u64>),
    Hours(u64),
}

/// A credit. Credits are spent in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Credit {
    is_overage: bool,
    until: At,
    is_bought: bool,
}

fn events() -> impl Strategy<Value = Vec<Event>> {
    let event = prop_oneof![
        6 => (0_usize..12).prop_map(Event::Spend),
        1 => (1_usize..15, prop::option::of(1_u64..60)).prop_map(|(amount, hours)| Event::TopUp(amount, hours)),
        2 => (0_u64..20).prop_map(Event::Hours),
    ];
    prop::collection::vec(event, 1..60)
}

proptest! {
    #![proptest_config(config(64))]

    #[test]
    fn whatever_ends_first_is_spent_first_and_overage_last(allowance in 0_usize..20, overage in 0_usize..9, events in events()) {
        let mut world = World::metered(Meter { overage: overage as u64, ..limited(allowance as u64, Period::Day) });
        let (seat, mut reset) = (world.seat(1), START);
        let (mut credits, mut spent) = (Vec::<Credit>::new(), Vec::new());
        for (number, event) in events.into_iter().enumerate() {
            let after = |hours: u64| world.at.after(Span::from_secs(hours * 3_600));
            while reset <= world.at {
                reset = reset.after(days(1));
                let credit = |is_overage| Credit { is_overage, until: reset, is_bought: false };
                credits.extend([vec![credit(false); allowance], vec![credit(true); overage]].concat());
                spent.clear();
            }
            credits.retain(|credit| credit.until > world.at);
            credits.sort();
            let count = |list: &[Credit], is_overage| list.iter().filter(|it| it.is_overage == is_overage).count() as u64;
            let balance = world.balance();
            prop_assert_eq!(
                (balance.used, balance.overage, balance.left, balance.overage_left),
                (spent.len() as u64, count(&spent, true), Some(count(&credits, false)), Some(count(&credits, true)))
            );
            match event {
                Event::Spend(amount) => {
                    let fits = amount <= credits.len();
                    prop_assert_eq!(world.spend(seat, amount as u64).is_ok(), fits);
                    spent.extend(credits.drain(..if fits { amount } else { 0 }));
                }
                Event::TopUp(amount, hours) => {
                    let until = hours.map(after);
                    credits.extend(vec![Credit { is_overage: false, until: until.unwrap_or(At::MAX), is_bought: true }; amount]);
                    world.top_up(amount as u64, &number.to_string(), until);
                }
                Event::Hours(hours) => world.pass(Span::from_secs(hours * 3_600)),
            }
        }
    }
}
