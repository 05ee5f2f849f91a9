//! The bytes of packets and Saves, as `impl/core/FORMATS.md` has them. Records of `start` are left out.

mod packet;
mod save;
mod values;

pub use save::Row;
pub use values::Encoder;
