//! Measures what a block of `working()` costs while the seat is held. `sdk/python/bench/block.py` runs it.
#![expect(clippy::print_stdout, reason = "a program for a terminal")]

use std::time::Instant;

const BLOCKS: u32 = 100_000;

fn main() -> Result<(), usher_client::Error> {
    let seat = usher_client::Options::new().acquire()?;
    let mut best = f64::INFINITY;
    for _ in 0..5 {
        let begun = Instant::now();
        for _ in 0..BLOCKS {
            let _work = seat.working()?;
        }
        best = best.min(begun.elapsed().as_secs_f64());
    }
    println!("Rust: {:.2} µs for a block", best / f64::from(BLOCKS) * 1e6);
    Ok(())
}
