// Keeps scheduled snapshots in a folder. See snapshot_store.hpp.
#include <filesystem>

#include "agent/server/backups/snapshot_store.hpp"
#include "io/disk/whole_file.hpp"

namespace drover::agent {
namespace {

class FolderStore final : public SnapshotStore {
public:
    explicit FolderStore(std::filesystem::path folder) : folder_{std::move(folder)} {}

    [[nodiscard]] std::string location() const override { return folder_.string(); }

    Result<std::vector<std::string>> list(const std::string& prefix) override {
        if (auto made = io::make_directories(folder_); !made) return tl::unexpected{made.error()};
        std::vector<std::string> names;
        std::error_code error;
        for (std::filesystem::directory_iterator file{folder_, error}, end; !error && file != end;
             file.increment(error)) {
            if (std::string name = file->path().filename().string(); name.starts_with(prefix))
                names.push_back(std::move(name));
        }
        if (error) return fail(Errc::internal, location() + ": " + error.message());
        return names;
    }

    Result<void> write(const std::string& name, const std::string& bytes) override {
        return io::make_directories(folder_).and_then(
            [&] { return io::write_file_durably(folder_ / name, bytes); });
    }

    Result<std::string> read(const std::string& name) override {
        return io::read_whole_file(folder_ / name, file_bytes_max);
    }

    Result<void> remove(const std::string& name) override {
        std::error_code error;
        std::filesystem::remove(folder_ / name, error);
        if (error) return fail(Errc::internal, location() + ": " + error.message());
        return {};
    }

private:
    std::filesystem::path folder_;
};

}  // namespace

std::unique_ptr<SnapshotStore> folder_store(const std::string& path) {
    return std::make_unique<FolderStore>(path);
}

}  // namespace drover::agent
