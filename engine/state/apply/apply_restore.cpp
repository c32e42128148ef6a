// A snapshot that an operator brings back takes the place of every table but one: who the servers
// are is a fact of the cluster that lives, not of the file.
//
// The file may come from a log that was further on than ours. Our index does not jump, and no row
// may seem to be of the future: what lies beyond the entry counts as written by it.
#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <algorithm>
#include <map>
#include <memory>
#include <type_traits>
#include <vector>

#include "engine/base/sometimes.hpp"
#include "engine/schema/wire/decoding.hpp"
#include "engine/state/apply/apply.hpp"
#include "engine/state/apply/restored_indexes.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rows.hpp"
#include "engine/state/rules/names.hpp"
#include "engine/state/snapshot/snapshot_records.hpp"
#include "engine/state/state.hpp"
#include "engine/state/writer.hpp"

namespace drover::state {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

bool is_index(const FieldDescriptor& field) {
    return field.type() == FieldDescriptor::TYPE_UINT64 && !field.is_repeated() &&
           field.name().ends_with("_index");
}

void cap_indexes(Message& row, std::uint64_t index) {
    const auto* reflection = row.GetReflection();
    std::vector<const FieldDescriptor*> fields;
    reflection->ListFields(row, &fields);
    for (const FieldDescriptor* field : fields) {
        if (is_index(*field)) {
            const std::uint64_t told = reflection->GetUInt64(row, field);
            if (told > index) reflection->SetUInt64(&row, field, index);
        } else if (field->cpp_type() != FieldDescriptor::CPPTYPE_MESSAGE) {
            continue;
        } else if (field->is_repeated()) {
            for (int i = 0; i < reflection->FieldSize(row, field); ++i) {
                cap_indexes(*reflection->MutableRepeatedMessage(&row, field, i), index);
            }
        } else {
            cap_indexes(*reflection->MutableMessage(&row, field), index);
        }
    }
}

// Capping makes indexes equal, and an outdated allocation would then count as current.
class RowCopier {
public:
    RowCopier(const Tables& from, std::uint64_t index, std::uint32_t level)
        : view_{borrowed_view(from)}, index_{index}, level_{level} {
        if (level >= index_order_level) indexes_.emplace(from, index);
    }

    template <class Row>
    [[nodiscard]] std::shared_ptr<Row> copy(const Row& row) const {
        auto copy = std::make_shared<Row>(row);
        cap_indexes(*copy, index_);
        if (indexes_) {
            keep_order(row, *copy);
        } else if (level_ >= release_0_5_level) {
            keep_superseded_older(row, *copy);
        }
        return copy;
    }

    // From level 2, a restored allocation counts as changed, so that a node that has received a
    // later state receives this one.
    [[nodiscard]] AllocationPtr copy(const AllocationRow& row, const JobPtr& job) const {
        const auto body = copy(row.body.unpack());
        body->set_job_create_index(job->create_index());
        body->set_job_version(job->version());
        if (level_ >= reindexing_level) {
            body->set_modify_index(index_);
            body->set_alloc_modify_index(index_);
        }
        return make_allocation_row(*body, job);
    }

private:
    template <class Row>
    void keep_order(const Row& row, Row& copy) const {
        constexpr bool is_job = std::is_same_v<Row, schema::Job>;
        if constexpr (is_job || requires { row.job_id(), row.namespace_(), row.create_index(); }) {
            const auto fitted = [&](std::uint64_t index) {
                if constexpr (is_job) {
                    return indexes_->of(key_of(row), index);
                } else {
                    return indexes_->of({row.namespace_(), row.job_id()}, index);
                }
            };
            copy.set_create_index(fitted(row.create_index()));
            if constexpr (requires { row.job_create_index(); })
                copy.set_job_create_index(fitted(row.job_create_index()));
            if constexpr (requires { row.job_modify_index(); })
                copy.set_job_modify_index(fitted(row.job_modify_index()));
            if constexpr (requires { row.job_spec_modify_index(); })
                copy.set_job_spec_modify_index(fitted(row.job_spec_modify_index()));
        }
    }

    // Level 5 keeps only what the snapshot has superseded older than its successor.
    template <class Row>
    void keep_superseded_older(const Row& row, Row& copy) const {
        [[maybe_unused]] const auto beside = [this](std::uint64_t own, std::uint64_t newest) {
            return std::min(own, own < newest ? index_ - 1 : index_);
        };
        if constexpr (std::is_same_v<Row, schema::Job>) {
            if (const JobPtr job = view_.job(key_of(row))) {
                copy.set_create_index(beside(row.create_index(), job->create_index()));
                copy.set_job_modify_index(beside(row.job_modify_index(), job->job_modify_index()));
            }
        } else if constexpr (std::is_same_v<Row, schema::Deployment>) {
            const JobKey key{row.namespace_(), row.job_id()};
            copy.set_create_index(
                beside(row.create_index(), view_.latest_deployment(key)->create_index()));
            if (const JobPtr job = view_.job(key))
                copy.set_job_create_index(beside(row.job_create_index(), job->create_index()));
        }
    }

    StateView view_;
    std::uint64_t index_;
    std::uint32_t level_;
    std::optional<RestoredIndexes> indexes_;
};

// Who the servers are is a fact of this cluster, and what the file holds of another restoration was
// never finished. keep_holders() decides which nodes are unconfirmed.
template <class Kind>
constexpr bool is_restored =
    !std::is_same_v<Kind, Servers> && !std::is_same_v<Kind, RestorationPieces> &&
    !std::is_same_v<Kind, UnconfirmedNodes>;

// Purged jobs with one ID may get the same create index in a short log. Their records must stay
// apart, because an allocation's group may exist in only one of them.
JobPtr with_own_key(std::shared_ptr<schema::Job> job, std::set<AllocationJobKey>& keys,
                    std::uint32_t level) {
    AllocationJobKey key{key_of(*job), job->create_index(), job->version()};
    if (level < index_order_level || keys.insert(key).second) return job;
    SOMETIMES("state.purged_jobs_share_index");
    key.version = std::prev(keys.lower_bound({key.job, key.create_index + 1, 0}))->version + 1;
    keys.insert(key);
    job->set_version(key.version);
    return job;
}

void copy_rows(const Tables& from, TableWriter& write, std::uint32_t level) {
    const RowCopier rows{from, write.index(), level};
    for_each_plain_kind([&]<class Kind>(Kind) {
        if constexpr (is_restored<Kind>) {
            for (const auto& row : from.of<Kind>().all()) write.put<Kind>(rows.copy(*row));
        }
    });
    if (const auto& row = from.scheduler_configuration) {
        write.set_scheduler_configuration(rows.copy(*row));
    }
    std::map<AllocationJobKey, JobPtr> jobs;  // many allocations share one
    std::set<AllocationJobKey> keys;
    for (const auto& row : from.of<Allocations>().all()) {
        JobPtr& job = jobs[job_key_of(*row)];
        if (!job) job = with_own_key(rows.copy(*row->job), keys, level);
        write.put_allocation(rows.copy(*row, job));
    }
}

// Into those that are known here, and the others.
class SectionCollector {
public:
    void add(const schema::StateRestoration& part) {
        for (const auto& section : part.sections()) {
            auto& into = section.ignorable() ? unknown_ : known_;
            // The records of one section may come in several parts.
            if (into.empty() || into.back().name != section.name()) {
                into.push_back({section.name(), {}});
            }
            auto& records = into.back().records;
            records.insert(records.end(), section.records().begin(), section.records().end());
        }
    }
    // All pieces of a snapshot that was too large for the entry.
    [[nodiscard]] Result<void> add_pieces(const Tables& tables,
                                          const schema::StateRestoration& from) {
        const auto& pieces = tables.of<RestorationPieces>();
        for (std::uint32_t number = 0; number < from.pieces(); ++number) {
            const auto* const piece = pieces.find(number);
            if (piece == nullptr || (*piece)->restoration_id() != from.restoration_id()) {
                return fail(Errc::conflict, "piece " + std::to_string(number) +
                                                " of the snapshot is not there any more; restore "
                                                "it again");
            }
            add((*piece)->part());
        }
        return {};
    }

    [[nodiscard]] std::vector<SnapshotSection>& known() { return known_; }
    [[nodiscard]] std::vector<SnapshotSection>& unknown() { return unknown_; }

private:
    std::vector<SnapshotSection> known_, unknown_;
};

// Servers of earlier releases refuse a restore whose records need repair. Below repairing_level
// every server must do the same, also when it replays their log.
Result<void> check_records_intact(const std::vector<SnapshotSection>& sections) {
    for (const SnapshotSection& section : sections) {
        const Message* const prototype = record_prototype(section.name);
        if (prototype == nullptr) continue;
        const std::unique_ptr<Message> row{prototype->New()};
        for (std::size_t i = 0; i < section.records.size(); ++i) {
            if (schema::decode(section.records[i], *row) != schema::Decoded::repaired) continue;
            return fail(Errc::corrupt, "snapshot section \"" + section.name + "\": record " +
                                           std::to_string(i) +
                                           " needs a repair of feature level 4; run `operator "
                                           "upgrade finalize`, and restore it again");
        }
    }
    return {};
}

void drop_pieces(TableWriter& write) {
    std::vector<std::uint32_t> numbers;
    for (const auto& piece : write.tables().of<RestorationPieces>().all()) {
        numbers.push_back(piece->number());
    }
    for (const std::uint32_t number : numbers) write.erase<RestorationPieces>(number);
}

}  // namespace

// Each follows the one before it. The first takes the place of a restoration that was not finished.
Result<void> apply_body(Context& context, const schema::RestorationPiece& body) {
    const auto* const before =
        body.number() == 0 ? nullptr
                           : context.tables().of<RestorationPieces>().find(body.number() - 1);
    if (body.number() == 0) {
        drop_pieces(context.write);
    } else if (before == nullptr || (*before)->restoration_id() != body.restoration_id()) {
        return fail(Errc::conflict,
                    "another snapshot is being restored since; restore this one again if it is to "
                    "take its place");
    }
    auto row = std::make_shared<schema::RestorationPiece>(body);
    row->set_staged_at_ns(context.wall_ns);
    row->set_create_index(context.index());
    row->set_modify_index(context.index());
    context.write.put<RestorationPieces>(std::move(row));
    return {};
}

void forget_restoration(Context& context) { drop_pieces(context.write); }

Result<void> State::restore(std::uint64_t index, const schema::StateRestoration& from,
                            ApplyResult& result) {
    SectionCollector sections;
    sections.add(from);
    if (auto done = sections.add_pieces(tables_, from); !done) return done;
    if (tables_.feature_level < repairing_level) {
        if (auto intact = check_records_intact(sections.known()); !intact) return intact;
    }
    auto file = read_snapshot(sections.known(), config_);
    if (!file) return tl::unexpected{file.error()};
    Tables fresh;
    TableWriter write{fresh, index, result.changes};
    copy_rows(file->tables_, write, tables_.feature_level);
    for (const auto& row : tables_.of<Servers>().all()) write.put<Servers>(row);
    // A snapshot from before the federation must not take the cluster's ID away.
    if (!fresh.of<OwnRegion>().contains(OnlyRow::only)) {
        for (const auto& row : tables_.of<OwnRegion>().all()) {
            auto kept = std::make_shared<schema::Region>(*row);
            kept->set_modify_index(index);
            write.put<OwnRegion>(std::move(kept));
        }
    }
    if (tables_.feature_level != 0) write.set_feature_level(tables_.feature_level);
    const std::uint32_t level = effective_level(tables_.feature_level);
    if (level >= names_level && effective_level(file->tables_.feature_level) < names_level) {
        adopt_names(write);
    }
    if (level >= holders_level) {
        Context context{write, schema::Entry{}, config_};
        keep_holders(context, tables_, file->tables_);
        context.finish();
    }
    // Also of tables that are empty now: whoever waits for a change of one has seen it. But a
    // snapshot must not name tables that the cluster's level has not.
    for (std::size_t table = 0; table < table_count; ++table) {
        if (table_facts[table].since <= level) fresh.last_index[table] = index;
    }
    tables_ = std::move(fresh);
    result.unknown_sections = std::move(sections.unknown());
    return {};
}

}  // namespace drover::state
