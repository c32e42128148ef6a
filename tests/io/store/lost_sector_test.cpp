// Zeroes each sector of each store file in turn. The store must either lose no data, or refuse to
// open and name the damaged file.
#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <sstream>

#include "io/store/store.hpp"
#include "tests/io/crashed_copy.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::io {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t sector = 512;
using Content = std::map<std::string, std::string>;

std::string bytes_of(const fs::path& file) {
    std::ostringstream bytes;
    bytes << std::ifstream{file, std::ios::binary}.rdbuf();
    return bytes.str();
}

// Opens the store and reads all keys, as a starting server does.
Result<Content> content_of(const fs::path& directory, const StoreOptions& options) {
    const auto store = RocksStore::open(directory, options);
    if (!store) return tl::unexpected{store.error()};
    Content content;
    const auto read = (*store)->for_each("", "", [&](auto key, auto value) {
        content.emplace(key, value);
        return true;
    });
    if (!read) return tl::unexpected{read.error()};
    return content;
}

struct Life {
    const char* name;
    StoreOptions options;
    std::vector<int> writes;  // number of writes after each open
};

class LostSector : public testing::TestWithParam<Life> {
protected:
    // Writes log entries and an overwritten vote key, and returns the expected contents.
    Content live() const {
        Content content;
        int number = 0;
        for (const int count : GetParam().writes) {
            if (number != 0) fs::remove_all(crashed());
            const auto store = *RocksStore::open(directory(), GetParam().options);
            for (const int end = number + count; number < end; ++number) {
                const std::string entry(static_cast<std::size_t>(number % 7 * 60), 'e');
                KvBatch batch;
                batch.put("entry " + std::to_string(number), entry);
                batch.put("vote", std::to_string(number));
                EXPECT_TRUE(store->write(std::move(batch)));
                content["entry " + std::to_string(number)] = entry;
                content["vote"] = std::to_string(number);
            }
            crashed_copy(directory());
        }
        return content;
    }
    [[nodiscard]] fs::path directory() const { return where_.path() / "store"; }
    [[nodiscard]] fs::path crashed() const { return directory().string() + ".crashed"; }

    // Opens a copy of the crashed store in which `file` holds `bytes`, and returns its contents.
    Result<Content> start_with(const fs::path& file, const std::string& bytes) const {
        const fs::path copy = where_.path() / "tried";
        fs::remove_all(copy);
        fs::copy(crashed(), copy);
        std::ofstream{copy / file, std::ios::binary} << bytes;
        return content_of(copy, GetParam().options);
    }

private:
    TemporaryDirectory where_;
};

TEST_P(LostSector, is_noticed_or_costs_nothing) {
    const Content whole = live();
    int refused = 0;
    for (const auto& entry : fs::directory_iterator{crashed()}) {
        const fs::path file = entry.path().filename();
        const std::string sound = bytes_of(entry.path());
        for (std::size_t at = 0; at < sound.size(); at += sector) {
            const std::size_t size = std::min(sector, sound.size() - at);
            std::string lost = sound;
            lost.replace(at, size, size, '\0');
            if (lost == sound) continue;
            const auto found = start_with(file, lost);
            refused += found ? 0 : 1;
            if (found) {
                EXPECT_TRUE(*found == whole) << file << " at " << at << ": " << found->size()
                                             << " keys of " << whole.size() << " are there";
            } else {
                EXPECT_TRUE(found.error().message.contains(file.string()))
                    << file << " at " << at << ": " << found.error().message;
            }
        }
    }
    EXPECT_GT(refused, 0);
}

StoreOptions with_small_memtables() {
    StoreOptions options;
    options.memtable_bytes = 64 << 10;  // RocksDB's minimum
    return options;
}

INSTANTIATE_TEST_SUITE_P(Stores, LostSector,
                         testing::Values(Life{"begun", {}, {20}}, Life{"begun_anew", {}, {10, 10}},
                                         Life{"with_one_record_since", {}, {10, 1}},
                                         Life{"with_several_logs", with_small_memtables(), {400}}),
                         [](const auto& info) { return std::string{info.param.name}; });

}  // namespace
}  // namespace drover::io
