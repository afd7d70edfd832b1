import logging

import lock


def test_lock(clusterproof_log):
    # Usually the code under test logs this.
    logging.info("ann has the lock", extra={"event": {"action": "acquire", "args": ["ann"], "result": 1}})

    clusterproof_log.validate(lock.system, hidden=["expire"])
