//! Runs the server's vectors, for each feature that the adapter lists. It needs no JVM.

use std::io::{BufRead, BufReader, Write};
use std::process::{Command, Stdio};

#[test]
fn adapter_answers_as_the_vectors_say() -> std::io::Result<()> {
    let mut adapter =
        Command::new(env!("CARGO_BIN_EXE_adapter")).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
    let mut inputs = adapter.stdin.take().expect("it is piped");
    let mut answers = BufReader::new(adapter.stdout.take().expect("it is piped")).lines();
    let mut ask = |input: &str| {
        inputs.write_all(format!("{input}\n").as_bytes())?;
        answers.next().expect("the adapter has ended")
    };
    let features = ask("features")?;
    let mut listed: Vec<&str> = features.trim_start_matches("ok features=").split(',').collect();
    listed.sort_unstable();
    let mut all = Vec::new();
    for file in std::fs::read_dir("../../vectors/server")? {
        all.push(file?.file_name().to_string_lossy().replace(".txt", ""));
    }
    all.retain(|feature| feature != "start");
    all.sort_unstable();
    assert_eq!(listed, all, "this port has every feature but start");
    for feature in listed {
        let file = format!("../../vectors/server/{feature}.txt");
        for (number, line) in (1..).zip(std::fs::read_to_string(&file)?.lines()) {
            let (input, expected) = line.split_once(" => ").expect("a line has an input and an answer");
            assert_eq!(ask(input)?.split(" # ").next(), Some(expected), "{file}:{number}: {input}");
        }
    }
    drop(inputs);
    assert!(adapter.wait()?.success());
    Ok(())
}
