"""Ready-made checks, wire sizes and local delivery for a protocol in C++ (announce.cpp)."""

from common import Case, main

ANNOUNCE = {"protocol": "announce", "nodes": 2, "duration": "1 s"}


class ReadyMade(Case):
    def test_all_four_checks_judge_runs_and_searches(self):
        self.assertEqual(self.summary(ANNOUNCE)["judged"]["decisions"], 8)
        self.assertIn("news order", self.lockstep("explore", self.write(ANNOUNCE | {"explore": {}}), "--jobs", "1"))
        selfish = ANNOUNCE | {"config": {"selfish": True}, "explore": {}}
        self.assertEqual([one["rule"] for one in self.summary(selfish, code=1)["violations"]],
                         ["consensus agreement", "consensus validity", "log agreement", "election safety",
                          "news validity", "news order"])
        self.lockstep("explore", self.write(selfish), "--jobs", "1", code=1)

    def test_the_fuzzer_requires_liveness_by_default(self):
        found = self.lockstep("fuzz", "announce", "--seeds", "1..100", "--jobs", "1", code=1)
        self.assertIn("consensus liveness", found)

    def test_only_the_local_message_survives_total_loss(self):
        self.assertEqual(self.summary(ANNOUNCE | {"network": {"loss": "1/1"}})["messages"]["delivered"], 1)

    def test_sizes(self):
        def size(**config):
            return self.summary(ANNOUNCE | {"config": config})["figures"]["bytes_sent"]

        self.assertEqual(size(declared=77), 77)
        self.assertIn(size(length=100), range(1100, 1250))
        for byte in (0, ord("a"), ord('"'), 255):
            self.assertEqual(size(length=2000, byte=byte) - size(length=100), 1900)


if __name__ == "__main__":
    main()
