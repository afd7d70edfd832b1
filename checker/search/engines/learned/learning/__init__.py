"""The learner, which calls functions when the trees have no answer, and adds the results to the trees."""
