//! `usher_working`.

use usher_client::{Seat, Working};

use crate::boundary::{ErrorOut, guarded, required};

#[unsafe(no_mangle)]
extern "C" fn usher_seat_working(seat: Option<&Seat>, error: ErrorOut<'_>) -> Option<Box<Working>> {
    guarded(error, None, || Ok(Some(required(seat, "seat")?.working()?.into())))
}

#[unsafe(no_mangle)]
extern "C" fn usher_working_free(working: Option<Box<Working>>) {
    guarded(None, (), || {
        drop(working);
        Ok(())
    });
}
