import KubernetesAPI

/// The SQS queue to which EventBridge writes EC2's warnings.
///
/// How to use it:
/// 1. Call `receive` in a loop. It uses long polling, so no delay is needed between calls.
/// 2. Act on the notices.
/// 3. `acknowledge` the batch, except for notices that could not be handled yet.
///
/// Messages that are not acknowledged are delivered again after the queue's visibility timeout. So a crash between
/// steps 1 and 3 loses nothing, and a notice may arrive twice.
public struct NoticeQueue: Sendable {
    /// The result of one `receive` call.
    public struct Batch: Sendable {
        /// In the order of the messages.
        public var notices: [CloudNotice] = []
        /// For each unreadable message: its ID, what was found and what was expected. These messages are acknowledged
        /// with the others, because they would otherwise be delivered again and again.
        public var problems: [String] = []
        fileprivate var messages: [Message] = []

        /// The number of messages, including unreadable ones.
        public var messageCount: Int { self.messages.count }
    }

    fileprivate struct Message {
        var receipt: String
        var notices: [CloudNotice]
    }

    private let client: AWSServiceClient
    private let queueURL: String

    /// - Parameter queueURL: Such as `https://sqs.eu-west-1.amazonaws.com/123456789012/berth`; in the account's region.
    public init(account: AWSAccount, queueURL: String) throws(AWSError) {
        self.client = try account.client(.sqs)
        self.queueURL = queueURL
    }

    /// Waits for messages. The batch is empty if none came.
    ///
    /// - Parameter waitSeconds: 0 to 20.
    public func receive(waitSeconds: Int = 20) async throws(AWSError) -> Batch {
        let answer = try await self.client.send(
            target: "AmazonSQS.ReceiveMessage",
            [
                "QueueUrl": .string(self.queueURL), "MaxNumberOfMessages": 10,
                "WaitTimeSeconds": .integer(Int64(waitSeconds)),
            ])
        var batch = Batch()
        for message in answer["Messages"]?.elements ?? [] {
            let name = message["MessageId"]?.string ?? "without MessageId"
            var notices: [CloudNotice] = []
            do throws(EventBridgeEvent.Problem) {
                notices = try EventBridgeEvent.notices(in: message["Body"]?.string ?? "")
            } catch { batch.problems.append("message \(name): \(error.text)") }
            batch.notices += notices
            batch.messages.append(Message(receipt: message["ReceiptHandle"]?.string ?? "", notices: notices))
        }
        return batch
    }

    /// Removes the messages of a batch from the queue.
    ///
    /// - Parameter unsettled: Notices that must be delivered again. Their messages stay in the queue.
    /// - Throws: The first error, after all messages were tried. Messages that were not removed are delivered again.
    public func acknowledge(_ batch: Batch, except unsettled: Set<CloudNotice> = []) async throws(AWSError) {
        var failure: AWSError?
        for message in batch.messages where unsettled.isDisjoint(with: message.notices) {
            do throws(AWSError) {
                _ = try await self.client.send(
                    target: "AmazonSQS.DeleteMessage",
                    ["QueueUrl": .string(self.queueURL), "ReceiptHandle": .string(message.receipt)])
            } catch { failure = failure ?? error }
        }
        if let failure { throw failure }
    }
}
