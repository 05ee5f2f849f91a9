use crate::{trust, Error, Result};

/// Stops a server for good once a step has failed or panicked, because it may have left the kernel half updated.
#[derive(Default)]
pub struct FailStop {
    /// Set during each step, so that it stays set if the application catches a panic.
    is_stopped: bool,
}

impl FailStop {
    pub fn check_running(&self) -> Result<()> {
        trust(!self.is_stopped, "the server has stopped, and must be restarted from its durable state")
    }

    /// Never returns [`Error::Invalid`], which would tell the application that nothing has changed.
    pub fn run<T>(&mut self, step: impl FnOnce() -> Result<T>) -> Result<T> {
        self.check_running()?;
        self.is_stopped = true;
        let result = step().map_err(|(Error::Invalid(why) | Error::Broken(why))| Error::Broken(why))?;
        self.is_stopped = false;
        Ok(result)
    }
}
