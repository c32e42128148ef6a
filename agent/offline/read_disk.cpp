// See read_disk.hpp.
#include "agent/offline/read_disk.hpp"

#include <memory>
#include <utility>

#include "engine/storage/layout.hpp"
#include "engine/storage/recovery.hpp"
#include "engine/storage/snapshot_choice.hpp"
#include "io/disk/mark_file.hpp"
#include "io/store/read_ahead.hpp"

namespace drover::agent::offline {

std::filesystem::path mark_path(const std::filesystem::path& raft_dir) { return raft_dir / "mark"; }

std::optional<raft::EntryId> read_mark(const std::filesystem::path& raft_dir,
                                       std::vector<std::string>& notes) {
    const auto file = mark_path(raft_dir);
    const auto pass_over = [&](const std::string& why) {
        notes.push_back(file.string() + " is skipped: " + why +
                        "; a truncated log cannot be detected this time");
        return std::nullopt;
    };
    const auto bytes = io::MarkFile::read(file);
    if (!bytes) return pass_over(bytes.error().message);
    if (!*bytes) return std::nullopt;
    const auto mark = storage::decode_mark(**bytes);
    if (!mark) return pass_over(mark.error().message);
    return *mark;
}

namespace {

Result<storage::RecoveredState> recover(const io::RocksStore& store,
                                        const std::optional<raft::EntryId>& mark) {
    storage::Recovery recovery;
    Result<void> fed{};
    auto visited = io::for_each_ahead(store, [&](std::string_view key, std::string_view value) {
        fed = recovery.feed(key, value);
        return fed.has_value();
    });
    if (!visited) return tl::unexpected{visited.error()};
    if (!fed) return tl::unexpected{fed.error()};
    return recovery.finish(mark);
}

Result<void> add_snapshot(DiskContent& content, const io::SnapshotFiles& snapshots) {
    auto files = snapshots.list();
    if (!files) return tl::unexpected{files.error()};
    if (files->empty()) return {};
    storage::SnapshotChoice choice{files->front().path.parent_path().string()};
    for (const io::SnapshotFile& file : *files) {
        const auto bytes =
            io::SnapshotFiles::read(file, 0, static_cast<std::size_t>(file.size_bytes))
                .map([](std::string read) {
                    return std::make_shared<const std::string>(std::move(read));
                });
        if (choice.offer(file.path.filename().string(), bytes)) break;
    }
    auto chosen = choice.finish(content.durable.raft.base.index);
    if (!chosen) return tl::unexpected{chosen.error()};
    content.durable.raft.snapshot = chosen->snapshot->meta;
    content.durable.snapshot_bytes = chosen->snapshot->data;
    for (std::string& note : chosen->notes) content.notes.push_back(std::move(note));
    files->resize(chosen->damaged);
    content.damaged = std::move(*files);
    return {};
}

}  // namespace

Result<DiskContent> read_disk(const std::filesystem::path& raft_dir, const io::RocksStore& store,
                              const io::SnapshotFiles& snapshots) {
    std::vector<std::string> notes;
    auto recovered = recover(store, read_mark(raft_dir, notes));
    if (!recovered) {
        return fail(recovered.error().code, raft_dir.string() + ": " + recovered.error().message);
    }
    DiskContent content{
        {std::move(recovered->raft), {}}, std::move(recovered->repair), std::move(notes)};
    for (std::string& note : recovered->notes) content.notes.push_back(std::move(note));
    if (auto added = add_snapshot(content, snapshots); !added) {
        return tl::unexpected{added.error()};
    }
    return content;
}

}  // namespace drover::agent::offline
