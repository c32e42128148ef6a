// Tears the last record of a log at every position relative to the disk's sectors.
#include "io/store/wal_end.hpp"

#include <gtest/gtest.h>

#include <bit>

#include "engine/storage/crc32c.hpp"

namespace drover::io {
namespace {

std::string whole_wal_record(std::size_t size) {
    const std::string checked = '\1' + std::string(size, 'x');
    const std::uint32_t crc = std::rotr(storage::crc32c(checked), 15) + 0xa282ead8;
    const std::uint64_t crc_and_length = size << 32 | crc;
    std::string header;
    for (int i = 0; i < 6; ++i) header += static_cast<char>(crc_and_length >> (8 * i));
    return header + checked;
}

TEST(WalEnd, ARecordThatLacksAnyOfItsSectorsIsTornAndNotDamaged) {
    constexpr std::size_t sector = 512;
    const std::string last = whole_wal_record(2 * sector);
    for (std::size_t size = 0; size < sector; ++size) {
        const std::string durable = whole_wal_record(size);
        for (unsigned kept = 0; kept < 16; ++kept) {
            std::string log = durable;
            for (const char byte : last) {
                const std::size_t number = log.size() / sector - durable.size() / sector;
                log += (kept >> number & 1U) != 0 ? byte : '\0';
            }
            const auto end = end_of_records(log + std::string(sector, '\0'));
            ASSERT_TRUE(end) << size << ", " << kept << ": " << end.error().message;
            ASSERT_EQ(end->size, log.ends_with(last) ? log.size() : durable.size());
        }
    }
}

}  // namespace
}  // namespace drover::io
