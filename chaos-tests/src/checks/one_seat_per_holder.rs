//! All sessions of a holder share one seat.

use std::collections::BTreeMap;

use super::terms::Guarantees;
use crate::history::{Asked, History, Told, Us};

/// OneSeatPerHolder: a holder that certainly has a seat during its request for another session is not refused for lack
/// of seats.
pub fn one_seat_per_holder(history: &History, terms: &Guarantees) -> Vec<String> {
    let mut held: BTreeMap<String, Vec<(Us, Us)>> = BTreeMap::new();
    for life in history.sessions().into_values() {
        let end = life.held_until(terms.lives());
        held.entry(life.holder).or_default().push((life.granted, end));
    }
    let first_tries = history.first_tries();
    let mut broken = Vec::new();
    for call in &history.calls {
        let (Asked::Acquire { holder, request }, Told::Refused { code }) = (&call.asked, &call.told) else {
            continue;
        };
        let (Some(answered), "SEAT_LIMIT_REACHED") = (call.answered, code.as_str()) else {
            continue;
        };
        let begun = first_tries[request.as_str()];
        let spans = held.get(holder).into_iter().flatten();
        if spans.clone().any(|(from, until)| *from <= begun && *until >= answered) {
            broken.push(format!(
                "OneSeatPerHolder: {holder} was refused a seat that it already had"
            ));
        }
    }
    broken
}

#[cfg(test)]
mod tests {
    use super::super::examples::*;
    use super::*;

    #[test]
    fn checker_detects_a_refusal_of_a_holder_that_already_has_a_seat() {
        let calls = [acquired(0, 10, "a", 1), refused(20, 30, "a"), refused(20, 30, "b")];
        assert_eq!(one_seat_per_holder(&history(&calls), &TERMS).len(), 1);
        let late = [acquired(0, 10, "a", 1), refused(20, 1_001, "a")];
        assert_eq!(one_seat_per_holder(&history(&late), &TERMS), [""; 0]);
    }
}
