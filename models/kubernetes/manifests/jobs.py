"""Jobs and CronJobs.

Source: https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/job-v1/,
https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/cron-job-v1/, pkg/apis/batch/v1/defaults.go
and pkg/apis/batch/validation/validation.go (ValidateJobSpec, ValidateCronJobSpec)
"""

from clusterproof.models.kubernetes.api import LabelSelector, ObjectMeta, PodTemplate, Source, defaults
from clusterproof.models.kubernetes.api.jobs import CronJob, Job, PodFailurePolicyRule, SuccessPolicyRule
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.api.status import JobStatus
from clusterproof.models.kubernetes.decisions.cron_schedule import parse_schedule
from clusterproof.models.kubernetes.decisions.job_indexes import parse_indexes_from_string
from clusterproof.models.kubernetes.manifests.errors import quoted
from clusterproof.models.kubernetes.manifests.fields import INT32_MAX, Fields
from clusterproof.models.kubernetes.manifests.metadata import read_metadata, read_template_metadata
from clusterproof.models.kubernetes.manifests.names import DNS_LABEL, LABEL_VALUE
from clusterproof.models.kubernetes.manifests.pods import read_pod_template
from clusterproof.models.kubernetes.manifests.selectors import read_label_selector, refuse_other_labels
from clusterproof.models.kubernetes.manifests.yaml_tree import Parts

RESTART_POLICIES = ("OnFailure", "Never")
REPLACEMENT_POLICIES = ("TerminatingOrFailed", "Failed")
CONCURRENCY_POLICIES = ("Allow", "Forbid", "Replace")
JOB_PARTS: dict[str, Parts] = {
    "spec": dict.fromkeys(("backoffLimit", "backoffLimitPerIndex", "podFailurePolicy"), True),
    "status": {"failed": True},
}
"""The fields that `read_job_status` reads."""
FAILURE_ACTIONS = ("Ignore", "Count", "FailIndex", "FailJob")
JOB_NAME_LABELS = ("batch.kubernetes.io/job-name", "job-name")
"""Labels that the API server adds to the template. Source: pkg/registry/batch/job/strategy.go (generateSelector)"""

OWN_CONTROLLER = "kubernetes.io/job-controller"
MAX_CRON_JOB_NAME_LENGTH = 52
_SPEC_HINT = "write the spec with its template (render patches first)"


def read_job(top: Fields) -> Job:
    """A Job with its defaults."""
    metadata = read_metadata(top)
    job = _read_job_spec(top.required_fields("spec", _SPEC_HINT), metadata, top.source)
    if job.indexed or job.selector is None:  # the name becomes the host name of the pods, or a label
        (DNS_LABEL if job.indexed else LABEL_VALUE).check(top.fields_or_empty("metadata"), "name", metadata.name)
    top.close()
    return job


def _read_job_spec(spec: Fields, metadata: ObjectMeta, source: Source) -> Job:
    template = read_pod_template(spec, RESTART_POLICIES)
    parallelism, completions, indexed = _read_size(spec)
    per_index, max_failed = _read_limits_of_indexes(spec, completions, indexed=indexed)
    failure_policy = _read_failure_policy(spec, template, per_index)
    job = Job(
        metadata=metadata,
        template=template,
        parallelism=parallelism,
        completions=completions,
        indexed=indexed,
        backoff_limit=spec.integer(
            "backoffLimit", defaults.BACKOFF_LIMIT if per_index is None else INT32_MAX, minimum=0
        ),
        backoff_limit_per_index=per_index,
        max_failed_indexes=max_failed,
        active_deadline_seconds=spec.seconds("activeDeadlineSeconds", None, minimum=0),
        ttl_seconds_after_finished=spec.integer("ttlSecondsAfterFinished", None, minimum=0),
        suspend=spec.boolean("suspend", default=False),
        pod_replacement_policy=_read_replacement_policy(spec),
        pod_failure_policy=failure_policy,
        success_policy=_read_success_policy(spec, completions, indexed=indexed),
        selector=_read_selector(spec, metadata.name, template),
        source=source,
    )
    manager = spec.text("managedBy", "")
    if manager not in ("", OWN_CONTROLLER):
        spec.note("managedBy", "is not modelled: this Job is assumed to use the built-in controller")
    spec.close()
    return job


def _read_size(spec: Fields) -> tuple[int, int | None, bool]:
    """(parallelism, completions, indexed), with defaults that depend on which of them are missing.

    Source: pkg/apis/batch/v1/defaults.go (SetDefaults_Job)
    """
    completions = spec.integer("completions", None, minimum=0)
    parallelism = spec.integer("parallelism", None, minimum=0)
    indexed = spec.choice("completionMode", ("NonIndexed", "Indexed"), "NonIndexed") == "Indexed"
    if completions is None and parallelism is None:
        completions = 1
    if indexed and completions is None:
        spec.fail("completions", "is missing, and completionMode: Indexed needs it; write how many indexes there are")
    return 1 if parallelism is None else parallelism, completions, indexed


def _read_limits_of_indexes(spec: Fields, completions: int | None, *, indexed: bool) -> tuple[int | None, int | None]:
    per_index = spec.integer("backoffLimitPerIndex", None, minimum=0)
    max_failed = spec.integer("maxFailedIndexes", None, minimum=0)
    if per_index is not None and not indexed:
        spec.fail("backoffLimitPerIndex", "needs completionMode: Indexed; write that, or remove it")
    if max_failed is not None and per_index is None:
        spec.fail("maxFailedIndexes", "needs backoffLimitPerIndex; write that, or remove it")
    if max_failed is not None and completions is not None and max_failed > completions:
        spec.fail("maxFailedIndexes", f"is {max_failed}, more than completions; write at most {completions}")
    return per_index, max_failed


def _read_replacement_policy(spec: Fields) -> str:
    """With a podFailurePolicy, only failed pods are replaced."""
    has_failure_policy = spec.has("podFailurePolicy")
    default = "Failed" if has_failure_policy else "TerminatingOrFailed"
    policy = spec.choice("podReplacementPolicy", REPLACEMENT_POLICIES, default)
    if has_failure_policy and policy != "Failed":
        spec.fail("podReplacementPolicy", "must be Failed with a podFailurePolicy; write that, or remove it")
    return policy


def _read_selector(spec: Fields, name: str, template: PodTemplate) -> LabelSelector | None:
    """The manual selector, which the model does not use. Without manualSelector, it must match the generated labels.

    Source: ValidateGeneratedSelector
    """
    manual = spec.boolean("manualSelector", default=False)
    selector = read_label_selector(spec, "selector")
    if not manual:
        if selector is not None and not matches(selector, dict.fromkeys(JOB_NAME_LABELS, name)):
            spec.fail("selector", "is made by the API server; remove it, or write manualSelector: true")
        return None
    if selector is None:
        spec.fail("manualSelector", "is true, and there is no selector; write one, or remove manualSelector")
    refuse_other_labels(spec, selector, template.labels)
    return selector


# ---------------------------------------------------------------- policies


def read_job_status(top: Fields) -> JobStatus:
    """The retries that a Job of a cluster has left. With a limit for each index, all failures may be of one index."""
    spec = top.fields_or_empty("spec")
    per_index = spec.integer("backoffLimitPerIndex", None, minimum=0)
    limit = spec.integer("backoffLimit", defaults.BACKOFF_LIMIT, minimum=0) if per_index is None else per_index
    rules = spec.fields_or_empty("podFailurePolicy").items("rules")
    return JobStatus(
        retries_left=limit - top.fields_or_empty("status").integer("failed", 0, minimum=0),
        failure_policy=tuple(_read_failure_rule(each, None, per_index) for each in rules),
    )


def _read_failure_policy(
    spec: Fields, template: PodTemplate, per_index: int | None
) -> tuple[PodFailurePolicyRule, ...]:
    policy = spec.fields("podFailurePolicy")
    if policy is None:
        return ()
    if template.spec.restart_policy != "Never":
        spec.fail("podFailurePolicy", "needs restartPolicy: Never in the template; write that, or remove the policy")
    names = [each.name for each in (*template.spec.containers, *template.spec.init_containers)]
    rules = tuple(_read_failure_rule(each, names, per_index) for each in policy.items("rules"))
    policy.close()
    return rules


def _read_failure_rule(rule: Fields, names: list[str] | None, per_index: int | None) -> PodFailurePolicyRule:
    """names: those of the containers; None if they are unknown."""
    action = rule.required_choice("action", FAILURE_ACTIONS)
    if action == "FailIndex" and per_index is None:
        rule.fail("action", "FailIndex needs backoffLimitPerIndex; write that, or FailJob")
    codes, conditions = rule.fields("onExitCodes"), rule.items("onPodConditions")
    if (codes is None) == (not conditions):
        rule.fail("action", "needs either onExitCodes or onPodConditions; write one of them")
    rule.close()
    if codes is None:
        return PodFailurePolicyRule(action=action, conditions=tuple(map(_read_condition, conditions)))
    operator = codes.required_choice("operator", ("In", "NotIn"), "In or NotIn")
    values = codes.integers("values")
    if not values:
        codes.fail("values", "is missing or empty; write exit codes, such as [42]")
    if operator == "In" and 0 in values:
        codes.fail("values", "0 means success; remove it")
    container = codes.text("containerName", "") or None
    if container is not None and names is not None and container not in names:
        codes.fail("containerName", f"{quoted(container)} is not a container of the template; write one of its names")
    codes.close()
    return PodFailurePolicyRule(action=action, container=container, operator=operator, exit_codes=values)


def _read_condition(fields: Fields) -> tuple[str, str]:
    kind = fields.required_text("type", "write the condition's type, such as DisruptionTarget")
    status = fields.choice("status", ("True", "False", "Unknown"), "True")
    fields.close()
    return kind, status


def _read_success_policy(spec: Fields, completions: int | None, *, indexed: bool) -> tuple[SuccessPolicyRule, ...]:
    policy = spec.fields("successPolicy")
    if policy is None:
        return ()
    if not indexed or completions is None:
        spec.fail("successPolicy", "needs completionMode: Indexed; write that, or remove it")
    found = policy.items("rules")
    if not found:
        policy.fail("rules", "is missing or empty; write at least one rule")
    rules = tuple(_read_success_rule(each, completions) for each in found)
    policy.close()
    return rules


def _read_success_rule(rule: Fields, completions: int) -> SuccessPolicyRule:
    indexes = rule.text("succeededIndexes", None)
    count = rule.integer("succeededCount", None, minimum=0, maximum=completions)
    if indexes is None and count is None:
        rule.fail("succeededCount", "is missing and so is succeededIndexes; write one of them")
    if indexes is not None:
        named = parse_indexes_from_string(indexes, completions)
        if not named:
            rule.fail("succeededIndexes", f'{quoted(indexes)} names no index; write for example "0,2-3"')
    rule.close()
    return SuccessPolicyRule(indexes, count)


# ---------------------------------------------------------------- CronJobs


def read_cron_job(top: Fields) -> CronJob:
    """A CronJob with its defaults."""
    metadata = read_metadata(top)
    if len(metadata.name) > MAX_CRON_JOB_NAME_LENGTH:
        top.required_fields("metadata", "").fail(
            "name", f"must be no more than {MAX_CRON_JOB_NAME_LENGTH} characters; write a shorter one"
        )
    spec = top.required_fields("spec", "write the spec with schedule and jobTemplate")
    cron_job = CronJob(
        metadata=metadata,
        schedule=_read_schedule(spec),
        job=_read_job_template(spec, metadata, top.source),
        time_zone=spec.text("timeZone", ""),
        suspend=spec.boolean("suspend", default=False),
        concurrency_policy=spec.choice("concurrencyPolicy", CONCURRENCY_POLICIES, "Allow"),
        starting_deadline_seconds=spec.seconds("startingDeadlineSeconds", None, minimum=0),
        successful_jobs_history_limit=spec.integer(
            "successfulJobsHistoryLimit", defaults.CRON_JOB["successfulJobsHistoryLimit"], minimum=0
        ),
        failed_jobs_history_limit=spec.integer(
            "failedJobsHistoryLimit", defaults.CRON_JOB["failedJobsHistoryLimit"], minimum=0
        ),
        source=top.source,
    )
    if cron_job.time_zone not in ("", "UTC", "Etc/UTC"):
        spec.note("timeZone", "is taken as UTC")
    spec.close()
    top.close()
    return cron_job


def _read_schedule(spec: Fields) -> str:
    schedule = spec.required_text("schedule", 'write five fields, such as "*/5 * * * *"')
    if "TZ" in schedule:
        spec.fail("schedule", f"{quoted(schedule)} names a time zone; write spec.timeZone instead")
    try:
        parse_schedule(schedule)
    except ValueError as error:
        spec.fail("schedule", f"{quoted(schedule)} is not a schedule: {error}")
    return schedule


def _read_job_template(spec: Fields, metadata: ObjectMeta, source: Source) -> Job:
    """The jobTemplate as a Job with the name of the CronJob."""
    template = spec.required_fields("jobTemplate", "write the template of its Jobs")
    labels, annotations = read_template_metadata(template)
    named = ObjectMeta(name=metadata.name, namespace=metadata.namespace, labels=labels, annotations=annotations)
    job = _read_job_spec(template.required_fields("spec", _SPEC_HINT), named, source)
    template.close()
    return job
