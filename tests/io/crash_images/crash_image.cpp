#include "tests/io/crash_images/crash_image.hpp"

#include <fstream>

namespace drover::io {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t sector_bytes = 512;

struct RecordedFile {
    std::vector<const FileOperation*> changes;
    std::size_t synced{};

    [[nodiscard]] std::string content(Prng* prng) const {
        const std::uint64_t quarters_kept = prng == nullptr ? 4 : prng->below(5);
        std::string bytes;
        for (std::size_t i = 0; i < changes.size(); ++i) {
            const auto is_kept = [&] {
                return i < synced || quarters_kept == 4 || prng->chance(quarters_kept, 4);
            };
            const FileOperation& change = *changes[i];
            if (change.kind == FileOperation::Kind::truncate && is_kept())
                bytes.resize(change.offset);
            const std::size_t end = change.offset + change.data.size();
            for (std::size_t at = change.offset, next = 0; at < end; at = next) {
                next = std::min(end, (at / sector_bytes + 1) * sector_bytes);
                if (!is_kept()) continue;
                bytes.resize(std::max(bytes.size(), next));
                change.data.copy(&bytes[at], next - at, at - change.offset);
            }
        }
        return bytes;
    }
};

using Listing = std::map<std::string, std::size_t>;  // the numbers of files, by path

// The first listing is durable. Each later one follows an unsynced change.
struct RecordedDirectory {
    std::vector<Listing> listings{1};

    Listing& change() { return listings.emplace_back(Listing{listings.back()}); }
};

}  // namespace

Image crash_image(std::span<const FileOperation> operations, Prng* prng) {
    using Kind = FileOperation::Kind;
    std::vector<RecordedFile> files;
    std::map<std::string, RecordedDirectory> directories;
    for (const FileOperation& operation : operations) {
        const std::string& path = operation.path;
        RecordedDirectory& directory = directories[path.substr(0, path.find('/'))];
        if (path.find('/') == path.npos) {
            directory.listings = {Listing{directory.listings.back()}};
            continue;
        }
        if (!directory.listings.back().contains(path)) {
            directory.change()[path] = files.size();
            files.emplace_back();
        }
        const std::size_t number = directory.listings.back().at(path);
        if (operation.kind == Kind::sync) files[number].synced = files[number].changes.size();
        if (operation.kind == Kind::write || operation.kind == Kind::truncate)
            files[number].changes.push_back(&operation);
        if (operation.kind == Kind::unlink || operation.kind == Kind::rename)
            directory.change().erase(path);
        if (operation.kind == Kind::rename) directory.listings.back()[operation.data] = number;
    }
    Image image;
    for (const auto& [name, directory] : directories) {
        const auto& all = directory.listings;
        for (const auto& [path, number] :
             prng == nullptr ? all.back() : all[prng->below(all.size())])
            image[path] = files[number].content(prng);
    }
    return image;
}

std::string damage(Image& image, const std::string& folder, Prng& prng) {
    std::vector<std::string> paths;
    for (const auto& [path, bytes] : image) {
        if (path.starts_with(folder) && bytes.find_first_not_of('\0') != bytes.npos)
            paths.push_back(path);
    }
    if (paths.empty()) return "no damage";
    const std::string path = paths[prng.below(paths.size())];
    std::string& bytes = image[path];
    const std::size_t used = bytes.find_last_not_of('\0') + 1;
    const std::size_t at = prng.below(used);
    const std::size_t sector = at / sector_bytes * sector_bytes;
    const std::size_t length = std::min(sector_bytes, bytes.size() - sector);
    const std::string place = " at byte " + std::to_string(at) + " of " + path;
    switch (prng.below(5)) {
        case 0:
            bytes[at] = static_cast<char>(bytes[at] ^ (1 << prng.below(8)));
            return "a flipped bit" + place;
        case 1:
            bytes.replace(sector, length, length, '\0');
            return "a lost sector" + place;
        case 2:
            bytes.substr(prng.below(used) / sector_bytes * sector_bytes, length)
                .copy(&bytes[sector], length);
            return "a misplaced sector" + place;
        case 3:
            bytes.resize(at);
            return "a truncation" + place;
        default:
            image.erase(path);
            return "the loss of " + path;
    }
}

void write_image(const Image& image, const fs::path& directory) {
    fs::remove_all(directory);
    for (const auto& [path, bytes] : image) {
        fs::create_directories((directory / path).parent_path());
        std::ofstream{directory / path, std::ios::binary} << bytes;
    }
}

}  // namespace drover::io
