"""Few combinations of some factors, among which all pairs or triples of their values occur."""
import random

TRIES = 30


def covering(rows, parts):
    """Some of the rows, which have every part that any row has. parts(row) is a set. The result is always the
    same, and in no order."""
    chance, chosen, holders = random.Random(1), [], {}
    for row in rows:
        for part in parts(row):
            holders.setdefault(part, []).append(row)
    missing = set(holders)
    for part in sorted(holders, key=lambda part: (len(holders[part]), part)):
        if part in missing:
            candidates = chance.sample(holders[part], min(TRIES, len(holders[part])))
            chosen.append(max(candidates, key=lambda row: len(parts(row) & missing)))
            missing -= parts(chosen[-1])
    chance.shuffle(chosen)
    return chosen
