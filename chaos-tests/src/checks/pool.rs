//! A shared pool: the jobs that hold cores stay within its amount, its reservation and its maximum, no ticket loses its
//! place, and tickets are served in order. Each job is a holder.

use std::collections::BTreeMap;

use super::linearizable::linearizable_within;
use super::terms::Guarantees;
use crate::history::{History, Us};

/// The limits of a license with one unit.
#[derive(Debug, Clone, Copy)]
pub struct PoolTerms {
    pub terms: Guarantees,
    pub cores: u64,
    /// The cores that are reserved for [`Project::Reserved`].
    pub reserved: u64,
    /// The maximum number of cores that [`Project::Limited`] may use.
    pub maximum: u64,
    /// The minimum lifetime of a ticket, counted from the start of the last call whose answer showed the ticket.
    pub ticket_lives: Us,
}

/// The project of a job, which decides the rule that it matches.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Project {
    Reserved,
    Limited,
    Other,
}

/// What a job asks for.
#[derive(Debug, Clone, Copy)]
pub struct Job {
    pub cores: u64,
    pub project: Project,
    /// When the job began its first call.
    pub begun: Us,
}

/// An answer about a ticket.
#[derive(Debug, Clone, Copy)]
pub struct SeenPlace {
    pub begun: Us,
    pub answered: Us,
    /// `None` if the ticket was not found.
    pub position: Option<u64>,
    pub is_ready: bool,
    /// Whether the client had given up an earlier try of this poll.
    pub is_repeated: bool,
}

/// What the clients of a pool saw.
#[derive(Debug, Default)]
pub struct PoolHistory {
    pub history: History,
    /// The jobs by their holder.
    pub jobs: BTreeMap<String, Job>,
    /// The answers to each job that waited, in their order. All jobs have the same priority.
    pub places: BTreeMap<String, Vec<SeenPlace>>,
}

impl PoolTerms {
    /// Returns the guarantee that is violated if these jobs run together, or `None` if they fit.
    fn broken_by(&self, jobs: &[Job]) -> Option<&'static str> {
        let of = |project| -> u64 {
            jobs.iter()
                .filter(|job| job.project == project)
                .map(|job| job.cores)
                .sum()
        };
        let (reserved, others) = (of(Project::Reserved), of(Project::Limited) + of(Project::Other));
        let invariants = [
            ("NeverOversold", jobs.len() > self.terms.seats),
            ("UnitsNeverOversold", reserved + others > self.cores),
            (
                "CommitmentsWithinAmount",
                reserved.max(self.reserved) + others > self.cores,
            ),
            ("MaximaHold", of(Project::Limited) > self.maximum),
        ];
        invariants
            .into_iter()
            .find(|(_, is_broken)| *is_broken)
            .map(|(invariant, _)| invariant)
    }
}

/// All violations in the history of a pool.
pub fn pool(seen: &PoolHistory, terms: &PoolTerms) -> Vec<String> {
    let broken_by = |holders: &[&str]| {
        let jobs: Vec<_> = holders.iter().map(|holder| seen.jobs[*holder]).collect();
        terms.broken_by(&jobs)
    };
    let (sessions, mut broken) = (seen.history.sessions(), Vec::new());
    for at in sessions.values().map(|life| life.granted) {
        let held = sessions.values();
        let held = held.filter(|life| (life.granted..life.held_until(terms.terms.lives())).contains(&at));
        let holders: Vec<_> = held.map(|life| life.holder.as_str()).collect();
        broken.extend(broken_by(&holders).map(|invariant| format!("{invariant}: {holders:?} run together at {at} µs")));
    }
    for (job, places) in &seen.places {
        broken.extend(lost_place(places, terms).map(|lost| format!("TicketsKeepTheirPlace: {job} saw {lost:?}")));
    }
    for (life, (waiting, places)) in sessions
        .values()
        .flat_map(|life| seen.places.iter().map(move |it| (life, it)))
    {
        if has_overtaken((seen.jobs[&life.holder], life.granted), (seen.jobs[waiting], places)) {
            broken.push(format!("ServedInOrder: {} started while {waiting} waited", life.holder));
        }
    }
    let fit = |holders: &[&str]| broken_by(holders).is_none();
    broken.extend(linearizable_within(&seen.history, &terms.terms, &fit));
    broken
}

/// Finds two answers between which a ticket moved back or ended, although its client kept it alive. After the last
/// answer the ticket may have been granted, so its end proves nothing.
///
/// A node may notice late that a poll was given up. It then skips the ticket, and polls do not find it until its client
/// repeats the acquire. The ticket must still not have moved back.
fn lost_place(places: &[SeenPlace], terms: &PoolTerms) -> Option<[SeenPlace; 2]> {
    let waited = places.iter().rposition(|place| place.position.is_some())?;
    let (mut judged, mut may_be_skipped) = (Vec::new(), false);
    for place in &places[..=waited] {
        may_be_skipped |= place.is_repeated;
        if place.position.is_some() || !std::mem::take(&mut may_be_skipped) {
            judged.push(*place);
        }
    }
    judged.array_windows().copied().find(|pair: &[SeenPlace; 2]| {
        let is_kept = pair[1].answered < pair[0].begun + terms.ticket_lives;
        let is_behind = |before| pair[1].position.is_none_or(|after| after > before);
        is_kept && pair[0].position.is_some_and(is_behind)
    })
}

/// Whether a job started while an earlier job waited that matches the same rules and needs no more cores. The earlier
/// job fits whenever the later one does, so its turn must have come first. A ticket that misses its turn is not found
/// by its next poll.
fn has_overtaken((job, granted): (Job, Us), (earlier, places): (Job, &[SeenPlace])) -> bool {
    let mut waits = places.split(|place| place.position.is_none() || place.is_ready);
    let covers = |wait: &[SeenPlace]| {
        wait.first().is_some_and(|first| first.answered < job.begun)
            && wait.last().is_some_and(|last| last.begun > granted)
    };
    earlier.project == job.project && earlier.cores <= job.cores && waits.any(covers)
}

#[cfg(test)]
mod tests {
    use super::super::examples::{TERMS, acquired, history, refused};
    use super::*;
    use crate::history::Call;

    const POOL: PoolTerms = PoolTerms {
        terms: Guarantees { seats: 2, ..TERMS },
        cores: 8,
        reserved: 2,
        maximum: 4,
        ticket_lives: 100,
    };

    fn invariants(seen: &PoolHistory) -> Vec<String> {
        let broken = pool(seen, &POOL).into_iter();
        broken
            .map(|line| line.split(':').next().unwrap_or_default().to_owned())
            .collect()
    }

    fn two_jobs(second: Call, jobs: [(u64, Project); 2]) -> Vec<String> {
        let jobs = jobs.map(|(cores, project)| Job {
            cores,
            project,
            begun: 0,
        });
        invariants(&PoolHistory {
            history: history(&[acquired(0, 10, "a", 1), second]),
            jobs: ["a", "b"].map(str::to_owned).into_iter().zip(jobs).collect(),
            places: BTreeMap::new(),
        })
    }

    #[test]
    fn jobs_that_run_together_must_fit_every_limit() {
        use Project::{Limited, Other, Reserved};
        let granted = |jobs| two_jobs(acquired(20, 30, "b", 2), jobs);
        assert_eq!(granted([(6, Other), (2, Reserved)]), [""; 0]);
        assert_eq!(
            granted([(6, Other), (3, Reserved)]),
            ["UnitsNeverOversold", "Linearizable"]
        );
        assert_eq!(
            granted([(6, Other), (1, Other)]),
            ["CommitmentsWithinAmount", "Linearizable"]
        );
        assert_eq!(granted([(3, Limited), (2, Limited)]), ["MaximaHold", "Linearizable"]);
    }

    #[test]
    fn checker_accepts_a_refusal_only_if_a_limit_is_reached() {
        let refused = |cores| two_jobs(refused(20, 30, "b"), [(5, Project::Other), (cores, Project::Other)]);
        assert_eq!(refused(2), [""; 0]);
        assert_eq!(refused(1), ["Linearizable"]);
    }

    #[test]
    fn checker_detects_a_job_that_overtakes_a_waiting_job_of_the_same_size() {
        let job = |cores, begun| Job {
            cores,
            project: Project::Other,
            begun,
        };
        let place = |begun, position| SeenPlace {
            begun,
            answered: begun + 1,
            position,
            is_ready: false,
            is_repeated: false,
        };
        let waits = [place(0, Some(1)), place(30, Some(1))];
        let overtakes =
            |cores, begun, places: &[SeenPlace]| has_overtaken((job(cores, begun), 20), (job(3, 0), places));
        assert!(overtakes(3, 10, &waits));
        assert!(!overtakes(2, 10, &waits) && !overtakes(3, 0, &waits));
        assert!(!overtakes(3, 10, &[waits[0], place(15, None), waits[1]]));
    }

    #[test]
    fn checker_detects_a_polled_ticket_that_loses_its_place_in_the_queue() {
        // The start of a poll whose first try was given up.
        const REPEATED: Us = 5;
        let alarms = |answers: &[(Us, Option<u64>)]| {
            let places = answers.iter().map(|&(begun, position)| SeenPlace {
                begun,
                answered: begun + 1,
                position,
                is_ready: false,
                is_repeated: begun == REPEATED,
            });
            let places = [("a".to_owned(), places.collect())].into();
            invariants(&PoolHistory {
                places,
                ..PoolHistory::default()
            })
            .len()
        };
        assert_eq!(alarms(&[(0, Some(2)), (10, Some(1)), (20, None)]), 0);
        assert_eq!(alarms(&[(0, Some(1)), (10, Some(2))]), 1);
        assert_eq!(alarms(&[(0, Some(1)), (10, None), (20, Some(1))]), 1);
        assert_eq!(alarms(&[(0, Some(1)), (100, None), (110, Some(3))]), 0);
        assert_eq!(alarms(&[(REPEATED, Some(1)), (10, None), (20, Some(1))]), 0);
        assert_eq!(alarms(&[(REPEATED, Some(1)), (10, None), (20, Some(2))]), 1);
    }
}
