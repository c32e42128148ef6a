// Opens the real store from images of power failures, and from damaged images. DROVER_CRASH_IMAGES
// sets the number of each.
#include <gtest/gtest.h>
#include <cstdlib>
#include <iostream>

#include "io/store/snapshot_files.hpp"
#include "io/store/store.hpp"
#include "tests/io/crash_images/crash_image.hpp"
#include "tests/io/temporary_directory.hpp"
#include "tests/long_form.hpp"

namespace drover::io {
namespace {

namespace fs = std::filesystem;

using Records = std::map<std::string, std::string>;

// A small memtable causes flushes, compactions and new log files.
constexpr StoreOptions small_store{.memtable_bytes = 64 << 10};
constexpr std::uint64_t images_per_recording = 125;

struct Acknowledged {
    std::size_t operations{};  // that were recorded by then
    Records records;
    std::uint64_t snapshot{};  // the index of the newest one
};

struct Recording {
    std::vector<FileOperation> operations;
    std::vector<Acknowledged> states{1};
};

std::string snapshot_bytes(std::uint64_t index) { return std::string(3000 + index, 's'); }

// Appends entries, and sometimes replaces the tail or compacts, as a Raft log does.
KvBatch next_batch(Records& records, std::uint64_t& last, Prng& prng) {
    const auto key = [](std::uint64_t index) { return "log/" + std::to_string(index); };
    KvBatch batch;
    const auto put = [&](const std::string& name, const std::string& value) {
        batch.put(name, records[name] = value);
    };
    const auto erase = [&](const std::string& first, const std::string& end) {
        batch.erase_range(first, end);
        records.erase(records.lower_bound(first), records.lower_bound(end));
    };
    if (prng.chance(1, 8)) erase(key((last -= prng.below(4)) + 1), "log0");
    if (prng.chance(1, 10)) erase("log/", key(last - 5));
    for (auto left = prng.below(4); left > 0; --left) {
        const std::size_t size = prng.below(prng.chance(1, 15) ? 50'000 : 2'000);
        put(key(++last), std::string(size, static_cast<char>(prng.below(256))));
    }
    put("vote", std::to_string(prng.next()));
    return batch;
}

Recording record_a_store(const fs::path& directory, Prng& prng) {
    Recording recording;
    Acknowledged state;
    std::uint64_t last = 5000;
    fs::remove_all(directory);
    start_recording(directory);
    for (int life = 0; life < 3; ++life) {
        const auto store = RocksStore::open(directory / "store", small_store).value();
        const SnapshotFiles snapshots = SnapshotFiles::open(directory / "snapshots").value();
        for (auto left = prng.between(5, 70); left > 0; --left) {
            if (prng.chance(1, 15)) {
                ++state.snapshot;
                EXPECT_TRUE(snapshots.save(state.snapshot, 1, snapshot_bytes(state.snapshot)));
            } else {
                EXPECT_TRUE(store->write(next_batch(state.records, last, prng)));
            }
            state.operations = operations_recorded();
            recording.states.push_back(state);
        }
    }
    recording.operations = stop_recording();
    return recording;
}

Result<Records> open_store(const fs::path& directory) {
    const auto store = RocksStore::open(directory / "store", small_store);
    if (!store) return tl::unexpected{store.error()};
    Records records;
    return (*store)
        ->for_each("", "", [&](auto key, auto value) { return records.emplace(key, value).second; })
        .map([&] { return records; });
}

bool has_whole_snapshots(const fs::path& directory, std::uint64_t newest) {
    const auto files = SnapshotFiles::open(directory / "snapshots").value().list().value();
    return (files.empty() ? 0 : files.front().index) >= newest &&
           std::ranges::all_of(files, [](const SnapshotFile& file) {
               return SnapshotFiles::read(file, 0, file.size_bytes).value() ==
                      snapshot_bytes(file.index);
           });
}

struct Tally {
    std::uint64_t opened{}, refused{};
    std::vector<std::string> wrong;
};

enum class Harm : std::uint8_t { power_failure, damage };

// The image must hold the last acknowledged state, or the one that was being written.
void try_image(const Recording& recording, Harm harm, const fs::path& directory, Prng& prng,
               Tally& tally) {
    const std::size_t count = prng.below(recording.operations.size() + 1);
    Image image =
        crash_image({recording.operations.data(), count}, harm == Harm::damage ? nullptr : &prng);
    const std::string what =
        (harm == Harm::damage ? damage(image, "store/", prng) : "a power failure") + " after " +
        std::to_string(count) + " operations: ";
    write_image(image, directory);
    const auto next =
        std::ranges::upper_bound(recording.states, count, {}, &Acknowledged::operations);
    const Acknowledged& last = *std::prev(next);
    if (!has_whole_snapshots(directory, last.snapshot))
        return tally.wrong.push_back(what + "a snapshot is lost");
    const auto records = open_store(directory);
    if (!records) {
        const Error& error = records.error();
        const bool is_named =
            error.code == Errc::corrupt && error.message.contains(directory.string());
        if (!is_named || harm != Harm::damage) return tally.wrong.push_back(what + error.message);
        if (open_store(directory)) return tally.wrong.push_back(what + "it is refused only once");
        ++tally.refused;
    } else if (*records == last.records ||
               (next != recording.states.end() && *records == next->records)) {
        ++tally.opened;
    } else {
        tally.wrong.push_back(what + "the store opens with wrong contents");
    }
}

Tally try_images(Harm harm) {
    const char* const wanted = std::getenv("DROVER_CRASH_IMAGES");
    const std::uint64_t images = wanted == nullptr ? quick_or_long(50U, 250U) : std::stoull(wanted);
    const TemporaryDirectory temporary;
    const fs::path directory = fs::canonical(temporary.path()) / "data";
    Prng prng{1};
    Tally tally;
    Recording recording;
    for (std::uint64_t i = 0; i < images; ++i) {
        if (i % images_per_recording == 0) recording = record_a_store(directory, prng);
        try_image(recording, harm, directory, prng, tally);
    }
    std::cout << images << " images: " << tally.opened << " open rightly, " << tally.refused
              << " are refused by name\n";
    for (const std::string& one : tally.wrong) ADD_FAILURE() << one;
    return tally;
}

TEST(CrashImages, APowerFailureLosesNothingAcknowledged) {
    EXPECT_GT(try_images(Harm::power_failure).opened, 0U);
}

TEST(CrashImages, ADamagedStoreOpensWholeOrIsRefused) {
    EXPECT_GT(try_images(Harm::damage).refused, 0U);
}

TEST(CrashImages, AStoreThatDoesNotSyncItsLogIsCaught) {
    const TemporaryDirectory temporary;
    const fs::path directory = fs::canonical(temporary.path()) / "data";
    Prng prng{1};
    Recording recording = record_a_store(directory, prng);
    for (FileOperation& one : recording.operations) {
        if (one.kind == FileOperation::Kind::sync && one.path.ends_with(".log"))
            one.kind = FileOperation::Kind::write;
    }
    Tally tally;
    for (int i = 0; i < 30; ++i) try_image(recording, Harm::power_failure, directory, prng, tally);
    EXPECT_FALSE(tally.wrong.empty());
}

}  // namespace

}  // namespace drover::io
