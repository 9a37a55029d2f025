      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - name: Build the protocol
        run: go build
      - name: Run the scenarios
        run: lockstep run . --strict --jobs "$(nproc)" --junit results/scenarios.xml
      - name: Run a campaign
        run: |
          lockstep fuzz ./ring_election --strict --minutes "$MINUTES" --jobs "$(nproc)" --corpus corpus \
            --junit results/campaign.xml
