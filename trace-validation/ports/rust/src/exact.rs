//! Arithmetic that panics on overflow in every build profile, like Java's `Math.addExact`.

#[track_caller]
pub fn add_exact(a: u64, b: u64) -> u64 {
    a.checked_add(b).expect("an addition has overflowed")
}

#[track_caller]
pub fn subtract_exact(a: u64, b: u64) -> u64 {
    a.checked_sub(b).expect("a subtraction has overflowed")
}
