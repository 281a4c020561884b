//! Crash images: a process is stopped at every change of the disk. The remaining data is opened, interrupted again
//! during recovery, and opened once more. No acknowledged data may be lost, no other data may appear, and every file
//! must open.
//!
//! `CRASH_IMAGES=20000 cargo test --test claims crash_images_for_long -- --ignored --nocapture` runs longer,
//! with as many new scripts as necessary, and prints the results.

pub(crate) mod check;
pub(crate) mod life;
mod lost_sync;
pub(crate) mod script;

use ledger::version::ClusterVersion;
use storage::disk::Disk;
use storage::faulty::{FaultyDisk, PowerLoss};
use storage::log::LogState;

use crate::chance::{Chance, simulate};
use crate::formats::has_wal;
use check::{Found, check, go_on, reopen};
use life::{End, Life, Node, Progress};
use script::Script;

/// The state of the disk after a crash.
#[derive(Debug, Clone, Copy)]
enum Crash {
    Power(PowerLoss),
    /// Only the process ended; the machine continues.
    Process,
}

impl Crash {
    /// The crashes to test. `Random` appears three times, because writes can be reordered and torn in many ways.
    const ALL: [Self; 6] = [
        Self::Power(PowerLoss::Nothing),
        Self::Power(PowerLoss::Random),
        Self::Power(PowerLoss::Random),
        Self::Power(PowerLoss::Random),
        Self::Power(PowerLoss::Everything),
        Self::Process,
    ];

    fn image(self, disk: &FaultyDisk) -> FaultyDisk {
        match self {
            Self::Power(mode) => disk.power_loss(mode),
            Self::Process => disk.process_end(),
        }
    }
}

/// Prints where a check failed, so that it can be repeated.
struct Place(String);

#[allow(clippy::print_stderr, reason = "it is shown with the failed test")]
impl Drop for Place {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("this was {}", self.0);
        }
    }
}

/// The number of checked images.
#[derive(Debug, Default, Clone, Copy)]
struct Counts {
    lives: u64,
    cuts: u64,
    images: u64,
    second_cuts: u64,
    sectors_lost: u64,
    /// Images of a disk whose format was raised.
    raised: u64,
    /// Images of a log with a WAL.
    with_wal: u64,
}

/// One script, and its crashes.
struct Enumerator {
    script: Script,
    seed: u64,
    chance: Chance,
    /// At how many disk changes each recovery is interrupted by a second crash.
    second_cuts: u64,
    counts: Counts,
}

impl Enumerator {
    async fn new(seed: u64, turns: u64, second_cuts: u64) -> Self {
        Self {
            script: Script::write(seed, turns).await,
            seed,
            chance: Chance::new(seed ^ 0x5eed),
            second_cuts,
            counts: Counts::default(),
        }
    }

    /// Runs the script on a new disk, and cuts the power after `changes` disk changes. The run is deterministic.
    async fn cut(&self, changes: u64) -> (FaultyDisk, Progress, bool) {
        let disk = Chance::new(self.seed).disk();
        disk.cut_power_after(changes);
        let progress = Life::live(&self.script, &disk, End::Killed).await;
        assert!(
            progress.failed.is_none(),
            "with power it succeeds: {:?}",
            progress.failed
        );
        let over = disk.counts().changes <= changes;
        (disk, progress, over)
    }

    /// Interrupts the script at every disk change, with the crashes that `of` returns for that change.
    async fn every_cut<const N: usize>(&mut self, of: impl Fn(u64) -> [Crash; N]) {
        for changes in 0.. {
            let (disk, progress, over) = self.cut(changes).await;
            let _place = Place(format!("seed {}, cut at change {changes}", self.seed));
            for crash in of(changes) {
                Box::pin(self.image(&disk, crash, &progress)).await;
            }
            self.counts.cuts += 1;
            if over {
                return;
            }
        }
    }

    async fn image(&mut self, disk: &FaultyDisk, crash: Crash, progress: &Progress) {
        let _place = Place(format!("{crash:?}"));
        let image = crash.image(disk);
        let lost = image.counts().sectors_lost - disk.counts().sectors_lost;
        self.counts.sectors_lost += lost;
        self.counts.images += 1;
        let first = image.process_end();
        let before = first.counts().changes;
        let format = format(&first);
        assert!(format > 1 || !has_wal(&first), "a WAL on a disk of format {format}");
        self.counts.with_wal += u64::from(has_wal(&first));
        let node = reopen(&first).await;
        let version = node
            .loaded
            .as_ref()
            .map_or(0, |loaded| loaded.ledger.cluster_version().get());
        assert!(
            version <= format,
            "rows of version {version} on a disk of format {format}"
        );
        self.counts.raised += u64::from(format == ClusterVersion::NEWEST.get());
        let recovery = first.counts().changes - before;
        check(&node, &self.script, progress).await;
        let node = if self.chance.one_in(2) {
            Box::pin(again(node)).await
        } else {
            node
        };
        Box::pin(go_on(node, &self.script)).await;
        for _ in 0..self.second_cuts {
            let changes = self.chance.in_range(0..recovery.max(1));
            self.second_cut(&image, changes, progress).await;
        }
    }

    async fn second_cut(&mut self, image: &FaultyDisk, changes: u64, progress: &Progress) {
        let _place = Place(format!("a second cut at change {changes} of the recovery"));
        let second = image.process_end();
        second.cut_power_after(changes);
        drop(Node::open(&second).await);
        let crash = Crash::ALL[self.chance.index(Crash::ALL.len())];
        let node = reopen(&crash.image(&second)).await;
        check(&node, &self.script, progress).await;
        self.counts.second_cuts += 1;
    }
}

/// The format that the `FORMAT` file states; 0 before the file exists.
fn format(disk: &FaultyDisk) -> u32 {
    if !disk.list().unwrap().iter().any(|name| name == "FORMAT") {
        return 0;
    }
    let file = disk.open("FORMAT").unwrap();
    let mut text = vec![0; usize::try_from(file.len().unwrap()).unwrap()];
    file.read_at(0, &mut text).unwrap();
    let text = String::from_utf8(text).unwrap();
    let line = text.lines().nth(1).and_then(|line| line.strip_prefix("format "));
    line.expect("the second line says it").parse().unwrap()
}

/// Cuts the power right after a start, and checks that the node finds the same data again. The leader relies on
/// everything that a node reports at start, so that data must be durable.
async fn again(node: Node) -> Node {
    let found = Found::by(&node).await;
    let again = reopen(&node.disk.power_loss(PowerLoss::Nothing)).await;
    assert_eq!(Found::by(&again).await, found, "a start reports what is durable");
    again
}

impl Counts {
    fn add(&mut self, other: Self) {
        self.lives += 1;
        self.cuts += other.cuts;
        self.images += other.images;
        self.second_cuts += other.second_cuts;
        self.sectors_lost += other.sectors_lost;
        self.raised += other.raised;
        self.with_wal += other.with_wal;
    }
}

#[test]
fn every_crash_image_opens_with_everything_that_was_acknowledged() {
    let counts = simulate(async {
        let mut life = Enumerator::new(1, 8, 1).await;
        // The long test below tries every kind of crash at each change. This test tries only two.
        let crash = |nth: u64| Crash::ALL[usize::try_from(nth).unwrap() % Crash::ALL.len()];
        life.every_cut(|changes| [crash(changes), crash(changes / 6 + 3)]).await;
        life.counts
    });
    assert!(counts.images > 400 && counts.second_cuts == counts.images, "{counts:?}");
    assert!(counts.sectors_lost > 1_000, "{counts:?}");
    assert!(counts.raised > 100 && counts.raised < counts.images, "{counts:?}");
    assert!(counts.with_wal > 50, "{counts:?}");
}

#[test]
fn a_power_failure_while_the_files_are_created_leaves_files_that_open() {
    simulate(async {
        for changes in 0.. {
            let disk = Chance::new(changes).disk();
            disk.cut_power_after(changes);
            let finished = Node::open(&disk).await.is_some();
            for crash in Crash::ALL {
                let _place = Place(format!("cut at change {changes}, {crash:?}"));
                let node = reopen(&crash.image(&disk)).await;
                assert!(node.loaded.is_none() && node.log_state == LogState::default());
            }
            if finished {
                assert!(changes > 20, "{changes}");
                return;
            }
        }
    });
}

#[test]
#[ignore = "it takes as long as CRASH_IMAGES says"]
#[allow(clippy::print_stdout, reason = "it prints how much it tested")]
fn crash_images_for_long() {
    let number = |name: &str, default| std::env::var(name).map_or(default, |text| text.parse::<u64>().unwrap());
    let (wanted, from) = (number("CRASH_IMAGES", 1_000), number("CRASH_SEED", 1));
    let mut total = Counts::default();
    for seed in from.. {
        let counts = simulate(async {
            let mut life = Enumerator::new(seed, 8 + seed % 25, 2).await;
            life.every_cut(|_| Crash::ALL).await;
            life.counts
        });
        total.add(counts);
        println!("seed {seed}: {counts:?}");
        if total.images >= wanted {
            break;
        }
    }
    println!("{total:?}");
}
