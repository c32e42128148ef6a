// Snapshots: the replicated tables as named sections of records, and back. What comes back is
// checked against the digests that were written with it.
#include <map>
#include <memory>
#include <set>

#include "engine/schema/snapshot.pb.h"
#include "engine/schema/wire/decoding.hpp"
#include "engine/schema/wire/wire_fields.hpp"
#include "engine/state/features.hpp"
#include "engine/state/row_hash.hpp"
#include "engine/state/rows.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/snapshot/snapshot_records.hpp"
#include "engine/state/state.hpp"
#include "engine/state/writer.hpp"

namespace drover::state {

namespace {

constexpr const char* meta_name = "state";

// Those of later levels are in a snapshot only where they hold or held something, so that a release
// that does not know them can read what a cluster of its own level wrote.
constexpr bool is_later(std::size_t table) { return table_facts[table].since > oldest_level; }

void write_meta(const Tables& tables, SnapshotSink& sink) {
    schema::StateMeta meta;
    meta.set_applied_index(tables.applied_index);
    meta.set_feature_level(tables.feature_level);
    meta.set_rehearsals(tables.rehearsals);
    if (const auto& row = tables.scheduler_configuration) {
        *meta.mutable_scheduler_configuration() = *row;
    }
    for (std::size_t i = 0; i < table_count; ++i) {
        if (is_later(i) && tables.last_index[i] == 0) continue;
        schema::TableMeta& table = *meta.add_tables();
        table.set_name(std::string{table_facts[i].name});
        table.set_last_index(tables.last_index[i]);
        table.set_digest_high(tables.digests[i].high);
        table.set_digest_low(tables.digests[i].low);
    }
    sink.begin_section(meta_name);
    sink.add(meta.SerializeAsString());
}

// Writes the rows of one table, each by the overload for its kind.
class SectionWriter {
public:
    SectionWriter(const Tables& tables, SnapshotSink& sink) : tables_{tables}, sink_{sink} {}

    template <class Kind>
    void write(Kind kind) {
        const bool has_news = tables_.last_index[static_cast<std::size_t>(kind.table)] != 0;
        if (kind.since > oldest_level && !has_news) return;
        sink_.begin_section(kind.name);
        for (const auto& row : tables_.of<Kind>().all()) add(row);
    }

private:
    void add(const AllocationPtr& row) { sink_.add(row->body.canonical_bytes()); }
    void add(const AllocationJob& row) { add_message(*row.job); }
    template <class Message>
    void add(const HashedRow<Message>& row) {
        add_message(*row);
    }
    void add_message(const google::protobuf::MessageLite& message) {
        message.SerializeToString(&bytes_);
        sink_.add(bytes_);
    }

    const Tables& tables_;
    SnapshotSink& sink_;
    std::string bytes_;
};

class Collector : public SnapshotSink {
public:
    void begin_section(std::string_view name) override {
        sections_.push_back({std::string{name}, {}});
    }
    void add(std::string_view record) override { sections_.back().records.emplace_back(record); }
    [[nodiscard]] std::vector<SnapshotSection> take() { return std::move(sections_); }

private:
    std::vector<SnapshotSection> sections_;
};

// ---- reading

struct SectionRead {
    const SnapshotSection* section;
    bool was_repaired = false;  // an earlier release wrote a record that Protobuf does not read
};
using Sections = std::map<std::string, SectionRead>;

tl::unexpected<Error> corrupt(const std::string& section, const std::string& what) {
    return fail(Errc::corrupt, "snapshot section \"" + section + "\": " + what);
}

Result<Sections> by_name(const std::vector<SnapshotSection>& sections) {
    const auto names = snapshot_section_names();
    std::set<std::string, std::less<>> known{names.begin(), names.end()};
    Sections out;
    for (const SnapshotSection& one : sections) {
        if (!known.contains(one.name)) {
            return fail(Errc::unsupported, "snapshot section \"" + one.name +
                                               "\" is not known to this release: restore it with "
                                               "the release that wrote it");
        }
        if (!out.emplace(one.name, SectionRead{&one}).second)
            return corrupt(one.name, "is there twice");
    }
    for (std::size_t i = 0; i < table_count; ++i) {
        if (is_later(i)) known.erase(std::string{table_facts[i].name});
    }
    for (const std::string& name : known) {
        if (!out.contains(name)) return corrupt(name, "is missing");
    }
    return out;
}

template <class Message, class Take>
Result<void> read_rows(Sections& sections, std::string_view name, Take take) {
    const auto found = sections.find(std::string{name});
    if (found == sections.end()) return {};  // by_name() has seen to those that must be there
    const SnapshotSection& from = *found->second.section;
    for (std::size_t i = 0; i < from.records.size(); ++i) {
        auto row = std::make_shared<Message>();
        const schema::Decoded decoded = schema::decode(from.records[i], *row);
        if (decoded == schema::Decoded::repaired) found->second.was_repaired = true;
        if (decoded == schema::Decoded::malformed || !take(std::move(row))) {
            return corrupt(from.name, "record " + std::to_string(i) + " is malformed");
        }
    }
    return {};
}

using JobRecords = std::map<AllocationJobKey, JobPtr>;

Result<void> read_allocations(Sections& sections, TableWriter& write) {
    JobRecords jobs;
    auto done = read_rows<schema::Job>(sections, AllocationJobs::name, [&jobs](JobPtr row) {
        AllocationJobKey key{key_of(*row), row->create_index(), row->version()};
        return jobs.emplace(std::move(key), with_group_index(std::move(row))).second;
    });
    if (!done) return done;
    return read_rows<schema::Allocation>(
        sections, Allocations::name, [&](const std::shared_ptr<const schema::Allocation>& row) {
            auto job = jobs.find(job_key_of(*row));
            if (job == jobs.end() || !Uuid::from_raw(row->id()) || row->has_job()) return false;
            write.put_allocation(make_allocation_row(*row, job->second));
            return true;
        });
}

Result<void> read_tables(Sections& sections, TableWriter& write) {
    Result<void> done = read_allocations(sections, write);
    for_each_plain_kind([&]<class Kind>(Kind kind) {
        if (!done) return;
        done = read_rows<typename Kind::Row>(sections, kind.name, [&](Kind::Pointer row) {
            if (!Kind::is_sound(*row)) return false;
            if constexpr (std::is_same_v<typename Kind::Row, schema::Job>)
                row = with_group_index(std::move(row));
            write.put<Kind>(std::move(row));
            return true;
        });
    });
    return done;
}

// The writer of a repaired record hashed it with its invalid text, which only the bytes still hold.
Digest digest_before_repair(Table table, const SnapshotSection& section) {
    const std::unique_ptr<google::protobuf::Message> row{record_prototype(section.name)->New()};
    Digest sum;
    for (const std::string& record : section.records) {
        const bool is_intact = schema::decode(record, *row) == schema::Decoded::intact;
        sum += is_intact ? row_hash(table, *row) : row_hash(table, std::string_view{record});
    }
    return sum;
}

// The digest that the writer of the snapshot had for the rows that were read.
Digest digest_as_written(std::size_t number, const Sections& sections, const Tables& tables) {
    const auto table = static_cast<Table>(number);
    const auto read =
        sections.find(table == Table::settings ? meta_name : std::string{table_facts[number].name});
    Digest digest = tables.digests[number];
    if (read == sections.end() || !read->second.was_repaired) return digest;
    if (table != Table::settings) return digest_before_repair(table, *read->second.section);
    const auto stored = schema::find_field(read->second.section->records.front(),
                                           schema::StateMeta::kSchedulerConfigurationFieldNumber);
    if (stored && tables.scheduler_configuration) {
        digest -= row_hash(table, *tables.scheduler_configuration);
        digest += row_hash(table, stored->bytes);
    }
    return digest;
}

Result<void> apply_meta(const schema::StateMeta& meta, const Sections& sections, Tables& tables) {
    tables.applied_index = meta.applied_index();
    for (std::size_t i = 0; i < table_count; ++i) {
        const schema::TableMeta* known = nullptr;
        for (const schema::TableMeta& one : meta.tables()) {
            if (one.name() == table_facts[i].name) known = &one;
        }
        if (known == nullptr && is_later(i)) continue;
        if (known == nullptr)
            return corrupt(std::string{table_facts[i].name}, "has no entry in the first section");
        if (digest_as_written(i, sections, tables) !=
            Digest{known->digest_high(), known->digest_low()}) {
            return corrupt(std::string{table_facts[i].name},
                           "does not have the digest that was written with it");
        }
        tables.last_index[i] = known->last_index();
    }
    return {};
}

}  // namespace

const google::protobuf::Message* record_prototype(std::string_view section) {
    if (section == meta_name) return &schema::StateMeta::default_instance();
    if (section == Allocations::name) return &schema::Allocation::default_instance();
    if (section == AllocationJobs::name) return &schema::Job::default_instance();
    const google::protobuf::Message* found = nullptr;
    for_each_plain_kind([&]<class Kind>(Kind kind) {
        if (kind.name == section) found = &Kind::Row::default_instance();
    });
    return found;
}

std::vector<std::string_view> snapshot_section_names() {
    std::vector<std::string_view> names{meta_name};
    for_each_kind([&names](auto kind) { names.push_back(kind.name); });
    return names;
}

void write_snapshot(const StateView& view, SnapshotSink& sink) {
    const Tables& tables = view.tables();
    write_meta(tables, sink);
    SectionWriter sections{tables, sink};
    for_each_kind([&](auto kind) { sections.write(kind); });
}

std::vector<SnapshotSection> write_snapshot(const StateView& view) {
    Collector collector;
    write_snapshot(view, collector);
    return collector.take();
}

Result<State> read_snapshot(const std::vector<SnapshotSection>& sections, StateConfig config) {
    auto named = by_name(sections);
    if (!named) return tl::unexpected<Error>{named.error()};
    const SnapshotSection& first = *named->at(meta_name).section;
    schema::StateMeta meta;
    const schema::Decoded decoded = first.records.size() == 1
                                        ? schema::decode(first.records[0], meta)
                                        : schema::Decoded::malformed;
    if (decoded == schema::Decoded::malformed) {
        return corrupt(meta_name, "holds one record that describes the state; this is not it");
    }
    named->at(meta_name).was_repaired = decoded == schema::Decoded::repaired;
    State state{config};
    Changes changes;
    TableWriter write{state.tables_, meta.applied_index(), changes};
    if (const std::uint32_t needed = effective_level(meta.feature_level());
        needed < oldest_level || needed > config.supported_level) {
        return tl::unexpected<Error>{
            level_not_supported("the state of this snapshot", needed, config.supported_level)};
    }
    if (meta.feature_level() != 0) write.set_feature_level(meta.feature_level());
    if (meta.rehearsals() != 0) write.set_rehearsals(meta.rehearsals());
    if (meta.has_scheduler_configuration()) {
        write.set_scheduler_configuration(
            std::make_shared<schema::SchedulerConfiguration>(meta.scheduler_configuration()));
    }
    if (auto done = read_tables(*named, write); !done) {
        return tl::unexpected<Error>{done.error()};
    }
    if (auto done = apply_meta(meta, *named, state.tables_); !done) {
        return tl::unexpected<Error>{done.error()};
    }
    return state;
}

}  // namespace drover::state
