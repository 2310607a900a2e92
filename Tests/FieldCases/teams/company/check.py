import json
import tempfile

GPU, MIG = 'nvidia.com/gpu', 'nvidia.com/mig-1g.10gb'
BEFORE, NOW = '2026-12-06T16:00:00Z', '2026-12-06T16:30:00Z'
POOL = {'name': 'more', 'instanceTypes': ['p4d.24xlarge'], 'zones': ['us-east-1a']}


def node(name, count=8, resource=GPU, **labels):
    labels = {f'{GPU}.{key}': value for key, value in {'product': 'H100', 'count': '8', **labels}.items()}
    status = {'allocatable': {'cpu': '96', 'memory': '1Ti', 'pods': '110', resource: str(count)}}
    return [{'apiVersion': 'v1', 'kind': 'Node', 'metadata': {'name': name, 'labels': labels}, 'status': status}]


def exported(version, kind, key, spec, **metadata):
    namespace, name = key.split('/')
    metadata.update(namespace=namespace, name=name, uid=key, creationTimestamp=BEFORE)
    return {'apiVersion': version, 'kind': kind, 'metadata': metadata, 'spec': spec}


def pod(key, gpus, on=None, owner=None, resource=GPU, priority=0, **metadata):
    container = {'name': 'main', 'image': 'x', 'resources': {'limits': {resource: str(gpus)}}}
    spec = {'containers': [container], 'schedulerName': 'berth', 'priority': priority, 'nodeName': on}
    if owner:
        metadata['ownerReferences'] = [{'apiVersion': owner[0], 'kind': owner[1], 'name': owner[2], 'controller': True}]
    status = {'phase': 'Running', 'startTime': BEFORE, 'conditions': [{'type': 'Ready', 'status': 'True'}]}
    return [{**exported('v1', 'Pod', key, spec, **metadata), 'status': status if on else {}}]


def job(key, gpus, on=None, priority=0, failed=0, **spec):
    notes = {'berth.dev/checkpoint-every': '10m'}
    pods = pod(key, gpus, on, ('batch/v1', 'Job', key[2:]), priority=priority, annotations=notes)
    spec['template'] = {'spec': {'restartPolicy': 'Never', 'containers': pods[0]['spec']['containers']}}
    return [*pods, {**exported('batch/v1', 'Job', key, spec), 'status': {'active': 1, 'failed': failed}}]


def replicas(count, gpus, on, team='a', version='v1', **more):
    owner, labels = ('apps/v1', 'ReplicaSet', f'chat-{version}'), {'app': 'chat', 'pod-template-hash': version}
    return [pod(f'{team}/chat-{version}-{i}', gpus, on, owner, labels=labels, **more)[0] for i in range(count)]


def victims(answer):
    return [pod for one in answer.plan.get('preemptions', []) for stop in one['disruptions'] for pod in stop['pods']]


def parts_of_cards(plan):
    sliced = node('mig', 56, MIG) + replicas(14, 1, 'mig', resource=MIG)
    yield 'a MIG slice counts as a seventh', round(plan(sliced).plan['shares'][0]['heldGPUs']) == 2
    shared = node('shared', 32, product='H100-SHARED', replicas='4') + replicas(32, 1, 'shared')
    yield 'one of four time-slices counts as a quarter', plan(shared).plan['shares'][0]['heldGPUs'] == 8


def loans(plan):
    own = pod('a/own', 8, 'n0')
    for spec, borrows, stops in [
        ({}, True, True),
        ({'backoffLimit': 1}, True, True),
        ({'backoffLimit': 0}, False, False),
        ({'activeDeadlineSeconds': 86400}, False, False),
        ({'activeDeadlineSeconds': 3600, 'backoffLimit': 0}, True, False),
    ]:
        yield f'a Job with {spec} borrows: {borrows}', ('a/j' in plan(own + job('a/j', 8, **spec)).placed) == borrows
        stopped = victims(plan(own + job('a/j', 8, 'n1', **spec) + job('b/next', 8)))
        yield f'a Job with {spec} is stopped: {stops}', bool(stopped) == stops
    yield 'a former borrower starts its last try', 'c/j' in plan(job('c/j', 8, failed=6)).placed
    new, selector = replicas(1, 8, None, version='v2'), {'matchLabels': {'app': 'chat'}}
    template = {'metadata': {'labels': {'app': 'chat'}}, 'spec': {'containers': new[0]['spec']['containers']}}
    rollout = [
        exported('apps/v1', 'Deployment', 'a/chat', {'replicas': 1, 'selector': selector, 'template': template}),
        exported('policy/v1', 'PodDisruptionBudget', 'a/chat', {'maxUnavailable': 1, 'selector': selector}),
    ]
    yield 'a surge pod borrows', 'a/chat-v2-0' in plan(replicas(1, 8, 'n0') + new + rollout).placed


def purchases(plan):
    full = pod('a/one', 8, 'n0') + pod('b/two', 8, 'n1') + pod('a/bare', 1)
    yield 'own and buyable GPUs add up', bool(plan(full, pools=[{**POOL, 'maxNodes': 1}]).plan['purchases'])
    greedy = pod('a/one', 8, 'n0') + pod('a/two', 8, 'n1') + pod('a/three', 8)
    small = {**POOL, 'name': 'small', 'instanceTypes': ['g5.2xlarge']}
    limited = plan(greedy, pools=[{**POOL, 'maxUSDPerHour': 25}, small])
    yield "one team's bare pods leave the money for the other's share", not limited.plan['purchases']


def preemption(plan):
    full = replicas(2, 2, 'n0') + pod('a/own', 4, 'n0') + job('a/train', 8, 'n1') + job('b/urgent', 2, priority=9)
    yield 'a job that resumes goes before a replica without room', victims(plan(full, queue={})) == ['a/train']
    own = job('a/train', 8, 'n0') + replicas(1, 1, None)
    yield 'a service takes back GPUs beside its own job', victims(plan(own + job('c/train', 8, 'n1'))) == ['c/train']
    yield 'that service is no borrower', 'may be stopped' not in plan(own).table


def warnings(plan):
    yield 'preemption is off', 'GuaranteesWithoutPreemption' in plan([], preemption='never').table
    yield 'the models differ', 'GuaranteesMixModels' in plan(node('t4', product='Tesla-T4')).table
    yield 'a service has no guarantee', 'ServiceOutsideGuarantee' in plan(replicas(1, 1, 'n0', team='c')).table


def check(run):
    with tempfile.TemporaryDirectory() as folder:

        def write(value):
            with tempfile.NamedTemporaryFile('w', suffix='.json', dir=folder, delete=False) as file:
                json.dump(value, file)
            return file.name

        def plan(items, **settings):
            cluster = write({'apiVersion': 'v1', 'kind': 'List', 'items': node('n0') + node('n1') + items})
            settings = write({'queue': {'guarantees': {'a': 8, 'b': 8}}, **settings})
            return run('-f', cluster, '--config', settings, '--at', NOW)

        parts = parts_of_cards, loans, purchases, preemption, warnings
        wrong = [claim for part in parts for claim, holds in part(plan) if not holds]
    assert not wrong, '; '.join(wrong)
