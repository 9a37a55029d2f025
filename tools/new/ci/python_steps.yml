      - name: Install pytest
        run: python -m pip install pytest
      - name: Run the unit tests, the scenarios and a campaign
        run: |
          pytest --lockstep-minutes "$MINUTES" --lockstep-jobs "$(nproc)" --lockstep-corpus corpus \
            --junitxml results/junit.xml
