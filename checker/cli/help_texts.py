"""The texts of `--help` around the options: examples and exit codes."""

DESCRIPTION = """\
  clusterproof prove    Does every workload in this folder recover from each event?
  clusterproof drill    Which Services go down meanwhile, and for how long?
  clusterproof explore  Does a random run with several events break it?

clusterproof is a declarative state-machine specification language and model checker for Python,
with a model of Kubernetes. It finds rollouts that hang, drains that block, and workloads that never
come back after a node fails.
"""

OPTIONS = """\
clusterproof COMMAND --help shows the options of a command, and clusterproof --version the version.
"""

EXIT_CODES = """\
exit codes:
  0  nothing is REFUTED or UNDETERMINED, except what is accepted, known, or allowed by a check file
  1  something is REFUTED, or the manifests have a MISTAKE
  2  wrong arguments or specification, or nothing was checked
  3  something is UNDETERMINED, or --strict found a warning or a caveat
  4  an internal error, or your own code raised an exception or is impure
"""

PROVE_EXAMPLES = """\
examples:
  clusterproof prove hello-server                try the built-in example
  clusterproof prove                             do the workloads here recover from each event?
  clusterproof prove chart/ --values prod.yaml   the same for a Helm chart
  clusterproof prove --from origin/main          what does a change break?
  clusterproof prove --live --event worker-lost  can your cluster lose a node?
  clusterproof prove bridge.py                   check a system that you wrote in Python
"""

QUESTION = """\
A cluster gets exactly the disruptions that you name, or else five events, one at a time. Named
faults and actions may all happen in one run, and Services must then stay up. Your own components
also meet one outage and one container crash, unless you name events, or give these faults 0.
"""

STRICT = """\
--strict fails on warnings, unread parts, workloads with 0 replicas, ignored fields that might change
a verdict, and some caveats, such as a pod that fits only on a new node; --explain CODE says
whether a caveat counts. It fails on `may wait` only if you give your own nodes, and either there is
only one, or every workload may wait for a lost node. It does not count notes, or the warnings about
properties that leave out recovery, about a Secret that may have been renamed, and about the speed
of a search.
"""

NEEDS = """\
examples:
  clusterproof needs -f k8s/ > needs.yaml         the guesses from variables, arguments and ConfigMaps
  clusterproof needs -f k8s/ --traces graph.json  the calls that Jaeger or OpenTelemetry has seen
  clusterproof drill needs.yaml -f k8s/           drill with what you have confirmed

--traces reads the answer of Jaeger's /api/dependencies, or the metric
traces_service_graph_request_total as text or as the answer of a Prometheus query.
"""

EXPLORE_EXAMPLES = """\
examples:
  clusterproof explore hello-server             try the built-in example, for 45 s
  clusterproof explore                          does everything recover from up to four events?
  clusterproof explore k8s/ --overlaps          which Services go down when two events overlap?
  clusterproof explore k8s/ --set workers=1..3  try your manifests on one to three workers
  clusterproof explore specs/*.py               explore several systems, one after the other

Each run takes random steps, and a counterexample is shortened. A random search proves nothing.
"""

PROFILES = """\
profiles:
  dev      new runs each time, for 45 s
  ci       the same runs each time, for 45 s
  nightly  longer runs, for 15 minutes
"""

BOUNDS = """\
--bound seconds counts from the start of the command, and also ends Helm, kustomize and commands.
"""

CHECKPOINTS = """\
--checkpoint is for specifications, and turns partial-order reduction off. With --resume, only the
bounds may differ.
"""

RUNS = """\
With events, --examples N gives each group of workloads N scenarios, besides the runs of single
events. A search may take a quarter longer than --bound seconds, and each target has that time. It
uses several cores only on Linux, and a seed gives the same runs on any number of cores.
"""

EXPLORE_EXIT_CODES = """\
exit codes:
  0  no counterexample was found
  1  something is REFUTED, the manifests have a MISTAKE, or --overlaps has a finding
  2  wrong arguments or specification
  3  the model has no answer for a part of the input; a dump shows something broken now;
     a workload had no run; a finding was not repeated on the whole cluster;
     --strict found warnings; or --overlaps has not tried every pair
  4  an internal error, or your own code raised an exception or is impure
"""

DRILL_EXAMPLES = """\
examples:
  clusterproof drill                              drill what clusterproof.yaml says, or this folder
  clusterproof drill -f .                         a repository: charts, kustomize, Flux or Argo CD
  clusterproof drill -f k8s/ --nodes nodes.yaml   your manifests, on your nodes
  clusterproof drill --live --drain worker-3      can this node be drained now?
  clusterproof drill -f . --from origin/main      what does a change break?
  clusterproof drill --accept "worker-lost<=60s"  let short outages pass, as in CI
"""

DRILL_EXIT_CODES = """\
exit codes:
  0  no outage, or none that --accept does not cover
  1  an outage; with --fail-on breakage only one that needs no fault, or whose event you name
  2  usage error, nothing to drill, or an object or an update that Kubernetes would refuse
  3  no outage, but answers or sources are missing; with --strict also if something was not drilled
  with --drain: 0 for yes; 1 for a hang, an outage or a failed Job; 3 if that cannot be judged
"""

EXPLORER = """\
examples:
  clusterproof explorer hello-server         stop the control plane, and see what keeps running
  clusterproof explorer -f k8s/              your own manifests: start a rollout, or lose a worker
  clusterproof explorer bridge.py            any specification
  clusterproof explorer traces/web.json      go on where a trace ends; web.json@2 shows step 2

The page is served on this machine only. Ctrl-C ends it.
"""

KUBECTL = """\
examples:
  clusterproof kubectl hello-server get pods       the built-in example, deployed
  clusterproof kubectl k8s/ get all -A             your own manifests, deployed
  clusterproof kubectl trace.json get nodes        after the last step of a trace
  clusterproof kubectl trace.json@3 get pod web-a -o yaml
  clusterproof kubectl trace.json@3 get pods -v 7  with the requests to the API server
  clusterproof kubectl trace.json get pods -o jsonpath='{.items[*].metadata.name}'

The exit codes are those of kubectl, 0 or 1, and 2 for wrong arguments.
"""

REPLAY = """\
The manifests are rendered again, so replay needs the same files and programs, and any --fetch or
--run-commands of the first run.

exit codes:
  0  the trace repeats; with --confirm, the counterexample also happens on the real API server
  1  with --confirm, the real API server does something else
  2  wrong arguments, or the trace is damaged or no longer fits
"""

SERVE = """\
example:
  clusterproof serve trace.json
  kubectl --context step-3 get pods -o wide        after step 3, in another terminal
  kubectl --context step-0 get pods --watch        the whole story, one step a second

serve prints how kubectl finds these contexts. They are read-only, and served on this
machine only. Ctrl-C ends it.
"""

COMMENT = """\
example:
  clusterproof prove --from origin/main --news check.json
  clusterproof comment --check check.json

The comment is Markdown, and has each flaw once. A missing file counts as a missing answer.

exit codes:
  0  there is no news, so the comment only serves to update an earlier one
  1  a finding is new, an answer is missing, or the change touches a part that was not read
  2  wrong arguments
"""

COMPLETION = """\
Save the script where your shell looks for it, and open a new shell:
  clusterproof completion bash > ~/.local/share/bash-completion/completions/clusterproof
  clusterproof completion zsh > "${fpath[1]}/_clusterproof"
  clusterproof completion fish > ~/.config/fish/completions/clusterproof.fish
"""


VALIDATE = """\
A line of the log is a JSON object, in which every key is optional:
  {"action": "acquire", "args": {"c": "ann"}, "result": 7, "after": {"holder": "ann"}, "start": 12.0, "end": 12.3}
"ok": false is a refusal, and "ok": null a call without an answer.

examples:
  clusterproof validate lock.py service.jsonl --hidden expire
  kubectl logs lock-0 | clusterproof validate lock.py - --parse logs.py:event

exit codes:
  0  EXPLAINED: an execution of the specification fits the log
  1  UNEXPLAINED: none does; or REFUTED: each that does breaks a property
  2  wrong arguments or specification, or a line cannot be read
  3  UNDETERMINED: a bound stopped the search
  4  an internal error, or your specification raised an exception or is impure
"""
