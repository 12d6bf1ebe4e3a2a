/* corosync-vqsim prints no counts, and drops the debug messages of its nodes, which have them.
 * Preloaded, this writes those messages to a file for each process. It changes nothing else. */
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

const void *qb_log_callsite_get2(const char *id, const char *function, const char *file,
                                 const char *format, ...)
{
    return format;
}

const void *qb_log_callsite_get(const char *function, const char *file, const char *format, ...)
{
    return format;
}

void qb_log_real_(const char *format, ...)
{
    char name[32], line[200];
    va_list values;

    if (strncmp(format, "total_votes=", 12) && !strstr(format, " state="))
        return;
    va_start(values, format);
    vsnprintf(line, sizeof line, format, values);
    va_end(values);
    snprintf(name, sizeof name, "%d.log", getpid());
    int file = open(name, O_WRONLY | O_CREAT | O_APPEND, 0600);
    dprintf(file, "%s\n", line);
    close(file);
}
