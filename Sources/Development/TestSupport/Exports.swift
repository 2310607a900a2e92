// `ScenarioSupport` is a separate module only so that `berth-loop` does not link the testing library.
@_exported public import ScenarioSupport
