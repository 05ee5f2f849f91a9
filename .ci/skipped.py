"""Prints a line for each skipped test in the reports of Surefire that the arguments name."""

import sys
from xml.etree import ElementTree


def reason(skipped: ElementTree.Element) -> str:
    """The reason is an attribute, or the first line of a stack trace."""
    lines = (skipped.get("message") or skipped.text or "").strip().splitlines() or ["no reason given"]
    return lines[0].split("TestAbortedException: ")[-1].removeprefix("Assumption failed: ")


for report in sys.argv[1:]:
    for test in ElementTree.parse(report).iter("testcase"):
        for skipped in test.iter("skipped"):
            print(f"{test.get('classname', '').split('.')[-1]}.{test.get('name')}: {reason(skipped)}")
