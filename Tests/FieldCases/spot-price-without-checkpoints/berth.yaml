pools: [{name: gpus, instanceTypes: [p4d.24xlarge], zones: [us-east-1a]}]
