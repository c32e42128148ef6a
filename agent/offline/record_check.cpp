// Implements record_check.hpp.
#include "agent/offline/record_check.hpp"

#include <google/protobuf/message.h>

#include <memory>
#include <utility>

#include "agent/offline/parts.hpp"
#include "engine/schema/wire/decoding.hpp"
#include "engine/state/snapshot/snapshot_records.hpp"

namespace drover::agent::offline {

void RecordCheck::List::add(std::string line) {
    constexpr std::size_t lines_max = 20;
    if (first.size() < lines_max) {
        first.push_back(std::move(line));
    } else {
        ++others;
    }
}

std::vector<std::string> RecordCheck::List::lines() const {
    std::vector<std::string> all = first;
    if (others > 0) all.push_back(std::to_string(others) + " more records of this kind");
    return all;
}

void RecordCheck::decode(std::string_view bytes, const google::protobuf::Message& prototype,
                         const std::string& name) {
    const std::unique_ptr<google::protobuf::Message> message{prototype.New()};
    const schema::Decoded decoded = schema::decode(bytes, *message);
    if (decoded == schema::Decoded::malformed) malformed_.add(name + " cannot be decoded");
    if (decoded != schema::Decoded::repaired) return;
    const auto defect = schema::find_defect(bytes, *prototype.GetDescriptor());
    repairable_.add(name + ": " + defect.value_or("it needs repair"));
}

void RecordCheck::decode(const storage::SnapshotReader& snapshot) {
    for (const storage::SnapshotSection& section : snapshot.sections()) {
        const google::protobuf::Message* const prototype = state::record_prototype(section.name);
        if (prototype == nullptr) continue;
        const std::string name = "section \"" + std::string{section.name} + "\", record ";
        for (std::size_t i = 0; i < section.records.size(); ++i)
            decode(section.records[i], *prototype, name + std::to_string(i));
    }
}

void report_repairs(const RecordCheck& check, const std::string& place, Examination& examined) {
    for (std::string& problem : check.repairable()) {
        examined.findings.push_back(
            {place, std::move(problem),
             "start this release, which repairs the record when it reads it; 0.3.0 and earlier "
             "cannot read it"});
    }
}

}  // namespace drover::agent::offline
