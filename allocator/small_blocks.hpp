// Small blocks that the working thread frees are kept for its next allocations.
//
// A burst of requests frees hundreds of blocks of a few sizes, and glibc keeps seven of each at
// hand; the rest went through its bins, a tenth of all that a put costs. Only the environment can
// raise that number, so a program that is built with small_blocks.cpp has its operator new. The
// memory stays glibc's, whose trimming the node relies on: 10 MiB at most are held back.
//
// Some blocks of up to 32 KiB are kept too, those of the vectors that grow with every burst. For
// each of them glibc walks a list of its free sizes, which is long where many logs share a heap.
#pragma once

namespace lockstep::allocator {

// From here on, in the calling thread, which lives as long as the process. Nothing with a
// sanitizer.
void keep_small_blocks();

}  // namespace lockstep::allocator
