#include "engine/storage/snapshot_choice.hpp"

#include "engine/storage/recovery.hpp"
#include "engine/storage/snapshot_file.hpp"

namespace drover::storage {

bool SnapshotChoice::offer(const std::string& name, const Result<Bytes>& content) {
    const auto file =
        content.and_then([](const Bytes& bytes) { return SnapshotReader::parse(*bytes); });
    if (!file) {
        defects_.push_back(directory_ + "/" + name + ": " + file.error().message);
        return false;
    }
    name_ = name;
    snapshot_ = raft::Snapshot{file->header().meta, *content};
    return true;
}

Result<ChosenSnapshot> SnapshotChoice::finish(raft::Index log_base) const {
    ChosenSnapshot chosen{snapshot_, defects_.size()};
    if (defects_.empty()) return chosen;
    std::string reasons;
    for (const std::string& defect : defects_) {
        reasons += defect + "; ";
        chosen.notes.push_back(defect + "; the server starts from " + name_ +
                               " and the log, and sets the damaged file aside");
    }
    if (!snapshot_) {
        return fail(Errc::corrupt, "snapshots " + directory_ + ": no file can be loaded; " +
                                       reasons + start_afresh);
    }
    if (log_base <= snapshot_->meta.index) return chosen;
    return fail(Errc::corrupt, reasons + "the newest snapshot that can be loaded, " + directory_ +
                                   "/" + name_ + ", ends with entry " +
                                   std::to_string(snapshot_->meta.index.value()) +
                                   ", but the log begins after entry " +
                                   std::to_string(log_base.value()) + "; " + start_afresh);
}

}  // namespace drover::storage
