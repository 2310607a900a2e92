package import SchedulingModel

/// What Berth's own machines have shown about each spot offering. It corrects the catalogue's rate of interruptions, which
/// is a monthly mean over all regions.
package struct MarketMemory: Hashable, Sendable {
    package private(set) var evidence: [NodeOffering.ID: MarketEvidence]
    /// The time of the evidence, in seconds since 1970.
    package private(set) var seconds: Int64
    private var lastShortageSeconds: [NodeOffering.ID: Int64] = [:]
    private var lastSoldOutSeconds: [NodeOffering.ID: Int64] = [:]

    /// Evidence counts half after a day. This is that time divided by ln 2.
    private static let meanLifeHours = 24 / 0.693_147
    /// Machines that are lost within this time are lost to one shortage.
    private static let shortageSeconds: Int64 = 240
    /// Berth repeats a refused launch, which tells nothing new within this time.
    private static let soldOutSeconds: Int64 = 3600

    package init(_ evidence: [NodeOffering.ID: MarketEvidence] = [:], atSeconds seconds: Int64 = 0) {
        self.evidence = evidence
        self.seconds = seconds
    }

    /// Lets the evidence fade, and adds the hours of the machines that Berth has held since the last call.
    package mutating func advance(toSeconds now: Int64, holding counts: [NodeOffering.ID: Int] = [:]) {
        guard now > self.seconds else { return }
        let kept = Self.share(leftAfter: self.seconds > 0 ? Double(now - self.seconds) / 3600 : 0)
        self.seconds = now
        self.evidence = self.evidence.mapValues { $0.scaled(by: kept) }.filter {
            counts[$0.key] != nil || $0.value.machineHours + $0.value.shortages + $0.value.soldOutAnswers >= 0.01
        }
        // The new hours fade too, while they pass.
        let hours = (1 - kept) * Self.meanLifeHours
        for (offering, count) in counts {
            self.evidence[offering, default: MarketEvidence()].hours += hours
            self.evidence[offering]?.machineHours += Double(count) * hours
        }
    }

    /// exp(-hours / `meanLifeHours`). It is computed without a library, so that all platforms agree.
    private static func share(leftAfter hours: Double) -> Double {
        var share = 1 / (1 + hours / Self.meanLifeHours / 1024)
        for _ in 0..<10 { share *= share }
        return share
    }

    /// The offerings that have lost a machine within a day. After a restart, the faded evidence stands for the time.
    var reclaiming: [NodeOffering.ID] {
        self.evidence.compactMap { id, evidence in
            evidence.shortages >= 0.5 && self.lastShortageSeconds[id] ?? .max > self.seconds - 86_400 ? id : nil
        }
    }

    mutating func noteLoss(of offering: NodeOffering.ID) {
        guard self.lastShortageSeconds[offering] ?? .min <= self.seconds - Self.shortageSeconds else { return }
        self.lastShortageSeconds[offering] = self.seconds
        self.evidence[offering, default: MarketEvidence()].shortages += 1
    }

    /// - Parameter count: The fewest machines that the launch would have taken.
    mutating func noteSoldOut(_ offering: NodeOffering.ID, count: Int) {
        guard self.lastSoldOutSeconds[offering] ?? .min <= self.seconds - Self.soldOutSeconds else { return }
        self.lastSoldOutSeconds[offering] = self.seconds
        self.evidence[offering, default: MarketEvidence()].soldOutAnswers += 1 / Double(max(1, count))
    }
}

extension [NodePool] {
    /// Corrects the rates of interruptions of the spot offerings.
    package mutating func learn(from market: MarketMemory) {
        for pool in self.indices {
            for (index, offering) in self[pool].offerings.enumerated() where offering.key.capacityType == .spot {
                self[pool].offerings[index].learn(market.evidence[offering.id])
            }
        }
    }
}
