extension ServerlessCatalog {
    /// Prices of serverless platforms, one price step per line: provider, service, meter, number of units in the step,
    /// unit, number of units that the price is for, price in dollars, free units per month, region, date, source. A
    /// dash means unknown or unlimited.
    ///
    /// List prices without discounts, at the given date. Sources: `infracost`: the expected results of infracost's
    /// tests, updated on 2024-07-01; `billing-api`: a third-party document that quotes Google's Cloud Billing API;
    /// `third-party`: several documents that agree; `comparison`: a third-party comparison, with free amounts confirmed
    /// by the vendor's billing page; `price-list`: third-party documents that quote the vendor's price list, read on
    /// 2026-12-25.
    static let table = """
        aws lambda requests - requests 1000000 0.2 1000000 us-east-1 2024-07-01 infracost
        aws lambda duration-x86 6000000000 GB-second 1 0.0000166667 400000 us-east-1 2024-07-01 infracost
        aws lambda duration-x86 9000000000 GB-second 1 0.000015 - us-east-1 2024-07-01 infracost
        aws lambda duration-x86 - GB-second 1 0.0000133334 - us-east-1 2024-07-01 infracost
        aws lambda duration-arm64 7500000000 GB-second 1 0.0000133334 400000 us-east-1 2024-07-01 infracost
        aws lambda duration-arm64 11250000000 GB-second 1 0.0000120001 - us-east-1 2024-07-01 infracost
        aws lambda duration-arm64 - GB-second 1 0.0000106667 - us-east-1 2024-07-01 infracost
        aws lambda ephemeral-storage - GB-second 1 0.0000000309 - us-east-1 2024-07-01 infracost
        aws lambda provisioned-concurrency - GB-second 1 0.0000033333 - us-east-1 2024-07-01 infracost
        aws lambda provisioned-duration - GB-second 1 0.0000077771 - us-east-1 2024-07-01 infracost
        aws api-gateway-http requests 300000000 requests 1000000 1 - us-east-1 2024-07-01 infracost
        aws api-gateway-http requests - requests 1000000 0.9 - us-east-1 2024-07-01 infracost
        aws step-functions-standard state-transitions - transitions 1000 0.025 - us-east-1 2024-07-01 infracost
        aws step-functions-express requests - requests 1000000 1 - us-east-1 2024-07-01 infracost
        aws step-functions-express duration 1000 GB-hour 1 0.060012 - us-east-1 2024-07-01 infracost
        aws sagemaker-serverless duration - GB-second 1 0.00002 - us-east-1 undated price-list
        aws sagemaker-serverless data-processed - GB 1 - - us-east-1 - -
        gcp cloud-run cpu-request-based - vCPU-second 1 0.000024 180000 us-central1 2026-08 third-party
        gcp cloud-run memory-request-based - GiB-second 1 0.0000025 360000 us-central1 2026-08 third-party
        gcp cloud-run requests - requests 1000000 0.4 2000000 all 2024-07-01 infracost
        gcp cloud-run cpu-request-based-tier-2 - vCPU-second 1 0.0000336 - tier-2-regions 2024-07-01 infracost
        gcp cloud-run memory-request-based-tier-2 - GiB-second 1 0.0000035 - tier-2-regions 2024-07-01 infracost
        gcp cloud-run cpu-instance-based - vCPU-second 1 0.000018 240000 us-central1 2026-08 billing-api
        gcp cloud-run memory-instance-based - GiB-second 1 0.000002 450000 us-central1 2026-08 billing-api
        gcp cloud-run gpu-L4-no-zonal-redundancy - GPU-second 1 0.0001867 - us-central1 2026-08 billing-api
        gcp cloud-run gpu-L4-zonal-redundancy - GPU-second 1 0.0002909 - us-central1 2026-08 billing-api
        gcp cloud-run gpu-RTX-PRO-6000 - GPU-second 1 - - - - -
        azure functions-consumption executions - executions 1000000 0.2 1000000 sample-region 2024-07-01 infracost
        azure functions-consumption duration - GB-second 1 0.000016 400000 sample-region 2024-07-01 infracost
        azure functions-flex executions - executions 1000000 0.4 250000 eastus 2026-10 third-party
        azure functions-flex duration - GB-second 1 0.000026 100000 eastus 2026-10 third-party
        azure functions-premium vcpu - vCPU-month 1 126.29 - sample-region 2024-07-01 infracost
        azure functions-premium memory - GB-month 1 8.98 - sample-region 2024-07-01 infracost
        azure container-apps cpu-active - vCPU-second 1 0.000024 180000 sample-region undated comparison
        azure container-apps cpu-idle - vCPU-second 1 0.000003 - sample-region undated comparison
        azure container-apps memory - GiB-second 1 0.000003 360000 sample-region undated comparison
        azure container-apps requests - requests 1000000 0.4 2000000 sample-region undated comparison
        azure container-apps gpu-T4 - GPU-second 1 0.000073 - eastus undated price-list
        azure container-apps gpu-A100 - GPU-second 1 0.000529 - eastus undated price-list
        """
}
