"""The roll's rules on the replicas of promotable clones and bundles.

The scheduler promotes the best replica that is left, however poor it is, and a primary may need a replica to
acknowledge its writes. So a node is taken away only while the agent is content with all other replicas."""
from typing import Optional

from quorate_admin.roll_engine import Replica, Replicas
from quorate_admin.roll_state import Scores
from quorate_admin.view import Surprise

# Some agents rank replicas that are equally good: PAF gives 1000, 990 and so on. One that lags has far less.
AS_GOOD = 0.9


def scores_of(replicas: list[Replica]) -> dict[str, int]:
    """Of those that are fit, by node. A host with several has the lowest."""
    fit = [(each.score, each.host) for each in replicas if each.fit and each.score is not None]
    return {node: score for score, node in sorted(fit, reverse=True)}


def unpromoted(replicas: list[Replica]) -> list[Replica]:
    return [each for each in replicas if not each.is_promoted()]


def fit_scores(replicas: Replicas) -> Scores:
    """A primary's score alone is no measure for a replica, so such a service is left out."""
    return {service: scores_of(own) for service, own in replicas.items() if scores_of(unpromoted(own))}


def described(service: str, replica: Replica) -> str:
    score = "no promotion score" if replica.score is None else f"the promotion score {replica.score}"
    return f"{service} has {score} on {replica.host}"


def setback(service: str, replica: Replica, before: Scores) -> Optional[str]:
    """Of a replica that was fit when the roll began."""
    earlier = before.get(service, {})
    if replica.host not in earlier:
        return None
    lowest = min(earlier.values())
    if replica.score is not None and replica.score >= lowest:
        return None
    return f"{described(service, replica)}, and each fit replica had at least {lowest} before"


def unfitness(service: str, replica: Replica, peers: list[Replica]) -> Optional[str]:
    """An agent that scores no replica at all, such as MariaDB's, chooses one only when it is needed."""
    if replica.fit or all(each.score is None for each in peers):
        return None
    return f"{described(service, replica)}, so that replica is unfit"


def has_caught_up(node: str, replicas: Replicas, before: Scores) -> None:
    found = [setback(service, each, before)
             for service, own in replicas.items() for each in unpromoted(own) if each.host == node]
    if any(found):
        raise Surprise("; ".join(filter(None, found)))


def others_are_fit(node: str, replicas: Replicas, before: Scores) -> None:
    affected = {service: unpromoted(own) for service, own in replicas.items()
                if any(each.host == node for each in own)}
    found = [unfitness(service, each, peers) or setback(service, each, before)
             for service, peers in affected.items() for each in peers if each.host != node]
    if any(found):
        raise Surprise(f"{node} is needed, because " + "; ".join(filter(None, found)))


def finished_successor(replicas: list[Replica], unfinished: list[str]) -> Optional[str]:
    """The node of the best replica that the roll will not take away, if it is about as good as any."""
    scores = scores_of(unpromoted(replicas))
    finished = [node for node in sorted(scores)
                if node not in unfinished and scores[node] >= AS_GOOD * max(scores.values())]
    return max(finished, key=scores.__getitem__) if finished else None
